import { CONFIG_FILE, withAdvice, type Wording } from './wording.ts'

/** Failures, warnings and verdicts of runs and capacity searches. */
export const runWording: Wording = {
  ...withAdvice(['connection.closedKeptAlive'], {
    en: ['use --no-keepalive', 'turn off “Reuse connections”'],
    'zh-CN': ['请使用 --no-keepalive', '请关闭“复用连接”'],
  }),
  ...withAdvice(
    [
      'warning.connections',
      'warning.connections.busy',
      'live.connections',
      'verdict.passed.connections',
      'verdict.failed.connections',
      'verdict.done.connections',
    ],
    {
      en: ['allow more with --connections (load.connections)', 'raise “Max connections” under “More load settings”'],
      'zh-CN': ['可用 --connections（load.connections）增加连接数', '可在“更多负载设置”中提高“最大连接数”'],
    },
  ),
  ...withAdvice(
    [
      'warning.iterations',
      'live.iterations',
      'verdict.passed.iterations',
      'verdict.failed.iterations',
      'verdict.done.iterations',
    ],
    {
      en: [/--max-in-flight \(.*\)/, '“Max in flight” (maxVUs in a script; the “User pool” if there is one)'],
      'zh-CN': [/可用 --max-in-flight（.*）提高上限/, '可提高“最大在途”（脚本中为 maxVUs；使用用户池时为“用户池”）'],
    },
  ),
  ...withAdvice(
    [
      'warning.node-limit',
      'live.node-limit',
      'live.missing-users.limit',
      'verdict.missing-users.limit',
      'verdict.passed.node-limit',
      'verdict.failed.node-limit',
      'verdict.done.node-limit',
    ],
    {
      en: ['its --node-max-in-flight', '“Maximum in flight” in the settings of that node'],
      'zh-CN': ['提高该节点的 --node-max-in-flight', '在该节点的设置中提高“最大在途请求数”'],
    },
  ),
  ...withAdvice(
    ['page.hostRefused', 'failure.hostForbidden', 'failure.redirectForbidden', 'failure.linkLocalForbidden'],
    {
      en: ['--allow-host {host}', '“Allowed public hosts” in “Settings”'],
      'zh-CN': ['--allow-host {host}', '见“设置”中的“允许压测的公网主机”'],
    },
  ),
  ...withAdvice(['thread.saveMemory', 'script.saveMemory'], {
    en: ['threads (--threads) or machines', 'machines, or more “Threads” in “Settings”'],
    'zh-CN': ['使用更多线程（--threads）或机器', '使用更多机器，或在“设置”中提高“线程数”'],
  }),
  ...withAdvice(['health.threadWithCores', 'health.threadsAdded'], {
    en: [/(?<=; ).*/, 'set “Threads” to {threads} in “Settings”'],
    'zh-CN': [/(?<=；).*/, '可在“设置”中把“线程数”设为 {threads}'],
  }),
  ...withAdvice(['users.heldBack', 'start.aboveMaxRate.ofMachine', 'start.aboveMaxRate.ofCluster'], {
    en: ['--max-rate', '“Maximum rate” in its settings'],
    'zh-CN': ['--max-rate', '其设置中的“最高速率”'],
  }),
  ...withAdvice(['capacity.needsUsers', 'capacity.staysAtRate'], {
    en: ['--by users', 'choose “Users” under “Raise”'],
    'zh-CN': ['--by users', '在“提高”中选择“用户数”'],
  }),
  ...withAdvice(['capacity.note.quota'], { en: ['--hold', '“Measure for”'], 'zh-CN': ['--hold', '“每档测量”'] }),
  'capacity.limit.max-rate': {
    en: 'A limit of the request rate holds the load back. Raise “Maximum rate” in the settings of each machine, or rps in a script.',
    'zh-CN': '请求速率上限限制了负载。请调高各台机器设置中的“最高速率”或脚本中的 rps。',
  },
  'code.linesLeftOut': {
    en: 'Lines left out: {count}. Under load, code logs {most} lines per second and thread.',
    'zh-CN': '已省略的行数：{count}。施加负载时，代码每个线程每秒记录 {most} 行。',
  },
  'httpFailure.http2': {
    en: 'HTTP/2 response; change the “HTTP version” on the page “Transport” (+ adds it)',
    'zh-CN': '服务器以 HTTP/2 响应，请在“传输”页（可用 + 添加）更改“HTTP 版本”',
  },
  ...withAdvice(['sockets.morePorts', 'sockets.reuse'], {
    en: ['with --local-ips', `as localIps to ${CONFIG_FILE.en} and restart`],
    'zh-CN': ['用 --local-ips 增加源地址', `在${CONFIG_FILE['zh-CN']} 中用 localIps 增加源地址并重启`],
  }),
  ...withAdvice(['socket.localIp'], { en: ['--local-ips', 'localIps'], 'zh-CN': ['--local-ips', 'localIps'] }),
  'bundle.nameRun': { en: 'Choose a run under “History” instead.', 'zh-CN': '请改为在“历史”中选择一次运行。' },
  'summary.fileHint': { en: 'Open a file that Stampede has written.', 'zh-CN': '请打开由 Stampede 写出的文件。' },
}
