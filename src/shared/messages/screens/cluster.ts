import { CONFIG_FILE, withAdvice, type Wording } from './wording.ts'

/** Nodes, Redis and join codes. */
export const clusterWording: Wording = {
  'target.allowOnNode': {
    en: 'Add {host} to “Allowed public hosts” in “Settings”.',
    'zh-CN': '请在“设置”的“允许压测的公网主机”中添加 {host}。',
  },
  'target.listOnNode': {
    en: `Its operator can add {host} to privateHosts in ${CONFIG_FILE.en}.`,
    'zh-CN': `该节点的管理员可以把 {host} 加入${CONFIG_FILE['zh-CN']} 中的 privateHosts。`,
  },
  ...withAdvice(['failure.hostUnlisted', 'monitored.unlisted'], {
    en: ['--private-host', 'privateHosts'],
    'zh-CN': ['--private-host', 'privateHosts'],
  }),
  ...withAdvice(['remark.lostStarter'], {
    en: [/With --no-local-load.*/, 'Keep it awake and connected until a run has ended.'],
    'zh-CN': [/加上 --no-local-load.*/, '请让它在运行结束前保持唤醒和连接。'],
  }),
  'admission.readCode': {
    en: 'Read the code. If you trust it, duplicate the task and run the copy.',
    'zh-CN': '请先阅读代码；如果信任它，请复制任务并运行副本。',
  },
  'admission.shorten': {
    en: 'Shorten the task, or raise “Maximum duration” in the settings of the node.',
    'zh-CN': '请缩短任务，或在该节点的设置中提高“最长时长”。',
  },
  'admission.raiseLimit': {
    en: 'Use fewer virtual users, or raise “Maximum in flight” in the settings of the node.',
    'zh-CN': '请减少虚拟用户数，或在该节点的设置中提高“最大在途请求数”。',
  },
  'start.teardownApart.hint': {
    en: 'Start the run on a machine that sends load.',
    'zh-CN': '请在会发送负载的机器上启动该运行。',
  },
  ...withAdvice(['monitored.notAllowed'], {
    en: [/Start the nodes.*/, 'Add it to “Allowed public hosts” in the settings of the nodes that may become master.'],
    'zh-CN': [/请用 --allow-host.*/, '请在可能成为主节点的节点的设置中，把它加入“允许压测的公网主机”。'],
  }),
  'task.waitForMaster': {
    en: 'Wait until it has stopped. In a cluster, only a master can complete the stop.',
    'zh-CN': '请等待它停止。在集群中，只有主节点才能完成停止。',
  },
  ...withAdvice(['run.masterLostLock'], {
    en: [/Start a worker.*/, '“Add a worker” near Redis.'],
    'zh-CN': [/请在 Redis 附近.*/, '请在 Redis 附近“添加工作节点”。'],
  }),
  ...withAdvice(['node.noMaster', 'run.noSuccessor.effect'], {
    en: [/Start a worker.*/, '“Add a worker” shows how to start one that may become master.'],
    'zh-CN': [/请以 --may-lead.*/, '“添加工作节点”说明了如何启动可成为主节点的工作节点。'],
  }),
  'run.workersLeft': {
    en: 'The others have left the cluster, or send no heartbeats. See “Nodes”.',
    'zh-CN': '其余节点已离开集群，或没有发送心跳。请查看“节点”。',
  },
  'node.namedDrained': {
    en: 'Drained: {names}. To use a node again, choose “Resume” in its menu under “Nodes”.',
    'zh-CN': '已排空：{names}。如需再次使用，请在“节点”页该节点的菜单中选择“恢复”。',
  },
  'redis.setSecret': {
    en: 'Give the cluster a secret: stop its nodes, run "stampede cluster secret" once with it, and enter it in “Settings” as the “Cluster secret”.',
    'zh-CN':
      '请为集群设置密钥：停止其节点，用该密钥执行一次 "stampede cluster secret"，再在“设置”的“集群密钥”中输入它。',
  },
  'cluster.taskStays': {
    en: 'The secrets of the task could not be removed from the cluster. {reason} Delete the task under “Tasks”.',
    'zh-CN': '未能从集群中清除任务的机密信息。{reason}请在“任务”中删除该任务。',
  },
  'cluster.secretsInKeychain': {
    en: 'The Redis password or the cluster secret is in the keychain of the desktop app, and cannot be read here. Enter it again in “Settings”.',
    'zh-CN': 'Redis 密码或集群密钥保存在桌面应用的钥匙串中，此处无法读取。请在“设置”中重新输入。',
  },
  ...withAdvice(['start.staysHere'], {
    en: ['with --target or an environment', 'in the task or in an environment'],
    'zh-CN': ['用 --target 或环境', '在任务或环境中'],
  }),
  ...withAdvice(['start.loopbackTarget', 'start.loopbackNamed'], {
    en: [
      /(?: with --target or an environment,)? or run without the cluster: --local/,
      ' or choose “Only on this machine” under “Run as…”',
    ],
    'zh-CN': [
      /(?:用 --target 或环境)?(指定它们能访问的地址)，或不使用集群运行：--local/,
      '$1，或在“运行方式…”中选择“仅在本机运行”',
    ],
  }),
  // The master reads the monitors also if only this machine sends the load.
  ...withAdvice(['start.loopbackMonitor'], {
    en: ['run without the cluster: --local', '“Leave” the cluster'],
    'zh-CN': ['不使用集群运行：--local', '“离开”集群'],
  }),
  ...withAdvice(['start.redisHere'], { en: [': stampede cluster init', ''], 'zh-CN': ['：stampede cluster init', ''] }),
  'redis.no-password.cure': {
    en: 'Enter it as the “Password” in “Settings”. An address that was given at the start needs it there.',
    'zh-CN': '请在“设置”的“密码”中输入。若地址是在启动时指定的，密码也需在启动时提供。',
  },
  'redis.wrong-password.cure': {
    en: 'Correct “Username” and “Password” in “Settings”, or where the address was given at the start.',
    'zh-CN': '请在“设置”中更正“用户名”和“密码”；若地址是在启动时指定的，请在那里更正。',
  },
  'redis.no-permission.cure': {
    en: 'Give the ACL user the commands and keys that the manual lists on its page about Redis.',
    'zh-CN': '请为该 ACL 用户授予手册的 Redis 页面中列出的命令与键权限。',
  },
  'redis.refused-command.cure': {
    en: 'Change the rights of this user, or use another Redis. The manual lists all commands on its page about Redis.',
    'zh-CN': '请为该用户放行此命令，或改用支持它的 Redis。所需命令见手册的 Redis 页面。',
  },
  ...withAdvice(['redis.step.pubsub.cure'], {
    en: [/the manual says.*/, 'the manual says on its page about Redis.'],
    'zh-CN': [/请按手册.*/, '请按手册的 Redis 页面放行发布/订阅。'],
  }),
  'redis.script-failed.cure': {
    en: 'Choose “Test connection” in “Settings”. If it finds nothing, try another namespace.',
    'zh-CN': '请在“设置”中选择“测试连接”。若未发现问题，请换一个命名空间。',
  },
  'redis.no-certificate.cure': {
    en: `Name the files of the certificate and its key as redisCert and redisKey in ${CONFIG_FILE.en}, and restart.`,
    'zh-CN': `请在${CONFIG_FILE['zh-CN']} 中用 redisCert 和 redisKey 指定证书及其私钥的文件，然后重启。`,
  },
  ...withAdvice(['redis.sentinel-login.cure'], {
    en: [
      /set STAMPEDE.*/,
      `in ${CONFIG_FILE.en}, set redisSentinelPasswordFile, and redisSentinelUsername if it is not "default". Then restart.`,
    ],
    'zh-CN': [
      /请设置 STAMPEDE.*/,
      `请在${CONFIG_FILE['zh-CN']} 中设置 redisSentinelPasswordFile；若用户名不是 default，还需设置 redisSentinelUsername。然后重启。`,
    ],
  }),
  'redisAddress.sentinelPasswordVariable': {
    en: `Save it in a file, name that as redisSentinelPasswordFile in ${CONFIG_FILE.en}, and restart.`,
    'zh-CN': `请把它保存到文件中，在${CONFIG_FILE['zh-CN']} 中用 redisSentinelPasswordFile 指定该文件，然后重启。`,
  },
  'redis.full.cure': {
    en: 'Raise maxmemory in Redis, or delete old runs and tasks.',
    'zh-CN': '请提高 Redis 的 maxmemory，或删除旧的运行和任务。',
  },
  'redis.secretExample': {
    en: 'Give the same secret to every node. In “Settings”, paste it as the “Cluster secret”, or “Generate” one.',
    'zh-CN': '请为每个节点提供相同的密钥。请在“设置”的“集群密钥”中粘贴，或“生成”一个。',
  },
  ...withAdvice(['joinCode.joinOrLeave', 'joinCode.waysOut'], {
    en: [/.+/, 'Under “Nodes”, paste a new join code, or “Leave” the cluster.'],
    'zh-CN': [/.+/, '请在“节点”页粘贴新的加入码，或“离开”集群。'],
  }),
  'joinCode.inUse': { en: 'Using the cluster at {label}.', 'zh-CN': '使用 {label} 的集群。' },
}
