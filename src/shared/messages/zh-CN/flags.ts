import type { flags as english } from '../en/flags.ts'

export const flags: Record<keyof typeof english, string> = {
  'flags.without': '没有 {other} 时不起作用。',
  'flags.with': '与 {other} 同时使用时不起作用。',
  'flags.noCluster': '没有 --redis 或 STAMPEDE_REDIS_URL 时不起作用。',
  'flags.searchLength': '不影响容量搜索如何测试每档负载。请用 --hold 设置每档的时长。',
  'flags.searchStages': '容量搜索不执行阶段，只从其中的最高负载开始。请使用 --rate 或 --users。',
  'flags.searchProfile': '无效，因为容量搜索会自行选择负载。',
  'flags.searchAbort': '不起作用，因为容量搜索自行判断某档负载何时失败。',
  'flags.searchOutput':
    '对容量搜索不起作用。用 --out 将搜索结果写入 .html 或 .json 文件，用 stampede report 导出其中某次运行。',
  'flags.searchUsers': '本次搜索测试的是速率。要测试用户数，请加上 --by users。要限制连接数，请加上 --rate。',
  'flags.demo': '不起作用，因为演示使用内置目标。',
  'flags.try': '不起作用，因为 try 只完整输出一次迭代，没有通过标准和汇总。',
  'flags.sentinel': '不起作用，因为哨兵不发送负载，也不会成为主节点。',
  'flags.noJson': '不起作用，因为此命令只输出一条确认信息。请使用其退出码。',
  'flags.oneRun': '指定了某次运行时不起作用。',
  'flags.list': '对运行列表不起作用。',
  'flags.format': '对这种格式的文件不起作用。',
  'flags.variable': '不起作用，因为任务没有用到 {names}。',
  'flags.noData': '不起作用，因为任务没有数据文件。',
  'flags.noThresholds': '不起作用，因为任务没有通过标准。',
  'flags.noTls': '不起作用，因为请求不使用 TLS。',
  'flags.authType': '对 {type} 类型的认证不起作用。',
  'flags.scriptRedirects': '不起作用，因为脚本自行跟随重定向。可用 --max-redirects 限制次数。',
  'flags.scriptProxy': '脚本不使用环境变量中的代理，因此会直接访问服务器。',
}
