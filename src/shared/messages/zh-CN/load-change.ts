import type { loadChange as english } from '../en/load-change.ts'

export const loadChange: Record<keyof typeof english, string> = {
  'change.usersOrScale': '请指定 users 或 scale 其中之一。',
  'change.noUsers': '“{name}”使用目标速率，而不是虚拟用户。',
  'change.useRate': '请更改速率或倍数。',
  'change.ended': '“{name}”的负载已经结束。',
  'change.counted': '“{name}”的迭代在开始时已分配给各用户，因此无法更改用户数。',
  'change.giveDuration': '请为此负载设置时长，而不是迭代次数。',
  'change.tooHigh': '此倍数过高。',
  'change.tooMany': '一个负载最多可以有 {most} 个虚拟用户。',
  'change.accounts': '这些用户需要“{name}”的 {needed} 行，但它只有 {rows} 行。',
  'change.addAccounts': '请减少用户数，或添加数据行后重新开始。',
  'change.sharedRows': '运行中新增的用户与其他用户共用了“{name}”的数据行。它有 {rows} 行，而需要 {needed} 行。',
  'change.oldMaster': '主节点 {name} 的 Stampede 版本较旧，无法在运行中调整用户数或倍数。',
  'change.oldNodes': '能发送此负载的节点的 Stampede 版本都较旧，无法执行此次调整。',
  'change.addNode': '请添加一个当前版本的工作节点。',
  'change.inSearch': '此次运行的负载由容量搜索控制。',
}
