/** Texts of the tables in `shared/tables`. */
export const tableText = {
  'table.count': { en: 'Count', 'zh-CN': '次数' },
  'table.share': { en: 'Share', 'zh-CN': '占比' },

  'statuses.title': { en: 'Status codes', 'zh-CN': '状态码' },
  'statuses.status': { en: 'Status', 'zh-CN': '状态码' },
  'statuses.incomplete': { en: 'No complete response', 'zh-CN': '无完整响应' },
  'statuses.none': { en: 'No response', 'zh-CN': '无响应' },
  'statuses.ofScenarios': { en: 'Status codes by scenario', 'zh-CN': '各场景的状态码' },

  'redirects.title': { en: 'Redirected requests', 'zh-CN': '被重定向的请求' },
  'redirects.place': { en: 'Where they ended', 'zh-CN': '最终地址' },

  'rare.title': { en: 'Other counts', 'zh-CN': '其他计数' },
  'rare.what': { en: 'What happened', 'zh-CN': '情况' },
  'rare.resent': {
    en: 'Sent again, because the server had closed the connection',
    'zh-CN': '因服务器已关闭连接而重发',
  },
  'rare.relogins': { en: 'New logins', 'zh-CN': '重新登录' },
  'rare.refreshes': { en: 'Refreshed logins', 'zh-CN': '刷新登录' },
  'rare.refusedRefreshes': { en: 'Refused refreshes', 'zh-CN': '被拒绝的刷新' },
  'rare.pacingMissed': { en: 'Iterations that took longer than their pacing', 'zh-CN': '耗时超过 pacing 的迭代' },
  'rare.failedAtEnd': { en: 'Iterations that went on after a failure', 'zh-CN': '失败后仍继续执行的迭代' },
  'rare.emptyIterations': { en: 'Iterations that sent no request', 'zh-CN': '未发送请求的迭代' },
  'rare.skippedSteps': { en: 'Steps skipped by their code', 'zh-CN': '被代码跳过的步骤' },
  'rare.pausesSkipped': {
    en: 'Iterations that a failure ended before a sleep()',
    'zh-CN': '在 sleep() 之前因失败而结束的迭代',
  },
  'rare.unstartedUsers': { en: 'Users that were never started', 'zh-CN': '未启动的用户' },
  'rare.restartedUsers': {
    en: 'Users without their variables of an earlier scenario',
    'zh-CN': '缺少先前场景变量的用户',
  },
  'rare.unplannedUsers': { en: 'Users beyond preAllocatedVUs', 'zh-CN': '超出 preAllocatedVUs 的用户' },
  'rare.extraReplies': { en: 'Messages that matched after the reply', 'zh-CN': '回复之后仍匹配的消息' },

  'checks.title': { en: 'Checks', 'zh-CN': '检查' },
  'checks.check': { en: 'Check', 'zh-CN': '检查' },
  'checks.passed': { en: 'Passed', 'zh-CN': '通过' },
  'checks.failed': { en: 'Failed', 'zh-CN': '失败' },
  'checks.rate': { en: 'Pass rate', 'zh-CN': '通过率' },

  'errors.error': { en: 'Error', 'zh-CN': '错误' },
  'errors.first': { en: 'First at', 'zh-CN': '首次出现' },
  'errors.firstAt': { en: 'first {time}', 'zh-CN': '首次 {time}' },
  'errors.more': {
    en: '{count} more error types are in this report’s data.',
    'zh-CN': '另有 {count} 类错误，见本报告所附数据。',
  },

  'times.title': { en: 'Percentiles', 'zh-CN': '分位' },
  'times.percentile': { en: 'Percentile', 'zh-CN': '分位' },
  'times.min': { en: 'min', 'zh-CN': '最小' },
  'times.mean': { en: 'mean', 'zh-CN': '平均' },
  'times.lag': { en: 'Schedule lag', 'zh-CN': '发送延迟' },

  'phases.title': { en: 'Phases', 'zh-CN': '各阶段耗时' },
  'phases.phase': { en: 'Phase', 'zh-CN': '阶段' },
  'phases.dns': { en: 'DNS', 'zh-CN': 'DNS' },
  'phases.connect': { en: 'Connect', 'zh-CN': '连接' },
  'phases.tls': { en: 'TLS', 'zh-CN': 'TLS' },
  'phases.firstByte': { en: 'First byte', 'zh-CN': '首字节' },

  'streams.title': { en: 'Streams', 'zh-CN': '流' },
  'streams.chunks': { en: '{count} chunks', 'zh-CN': '{count} 个数据块' },
  'streams.tokens': { en: '{count} tokens', 'zh-CN': '{count} 个 token' },
  'streams.firstChunk': { en: 'To first chunk', 'zh-CN': '首块时间' },
  'streams.gap': { en: 'Between chunks', 'zh-CN': '块间隔' },
  'streams.firstText': { en: 'To first text', 'zh-CN': '首字时间' },
  'streams.tokenSpeed': { en: 'Tokens/s per answer: {figures}', 'zh-CN': '单个回答 token/s：{figures}' },

  'metrics.title': { en: 'Metrics', 'zh-CN': '指标' },
  'metrics.metric': { en: 'Metric', 'zh-CN': '指标' },
  'metrics.result': { en: 'Result', 'zh-CN': '结果' },

  'scenarios.title': { en: 'Scenarios', 'zh-CN': '场景' },
  'scenarios.scenario': { en: 'Scenario', 'zh-CN': '场景' },
  'scenarios.load': { en: 'Load', 'zh-CN': '负载' },
  'scenarios.meanRate': { en: 'Mean rate', 'zh-CN': '平均速率' },
  'scenarios.iterations': { en: 'Iterations', 'zh-CN': '迭代次数' },

  'generators.generator': { en: 'Generator', 'zh-CN': '发压端' },
  'generators.started': { en: 'Started', 'zh-CN': '已发起' },
  'generators.cpu': { en: 'CPU mean', 'zh-CN': 'CPU 平均' },
  'generators.loopLag': { en: 'Loop lag p99', 'zh-CN': '循环延迟 p99' },
} as const
