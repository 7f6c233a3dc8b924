/** Texts that are used only in reports, not on the screens. */
export const reportText = {
  'report.title': { en: 'Load test of {name}', 'zh-CN': '{name} 的压测报告' },
  'report.span': { en: '{from} to {to} ({duration})', 'zh-CN': '{from} 至 {to}（{duration}）' },
  'report.lasted': { en: 'duration {duration}', 'zh-CN': '时长 {duration}' },
  'report.run': { en: 'run {id}', 'zh-CN': '运行 {id}' },
  'report.language': { en: 'Language', 'zh-CN': '语言' },

  'report.servers': { en: 'Servers', 'zh-CN': '服务器' },

  'report.goalsMet': { en: '{met} of {count} met', 'zh-CN': '{count} 项中 {met} 项达标' },
  'report.remarks': { en: 'Remarks: {count}', 'zh-CN': '备注：{count} 条' },
  'report.finding': { en: 'Finding', 'zh-CN': '诊断结论' },
  'report.moreFindings': { en: 'Further findings: {count}', 'zh-CN': '其他诊断结论：{count} 条' },
  'report.mainError': { en: 'Main error', 'zh-CN': '主要错误' },
  'report.within': { en: '{percent}% within ({stat})', 'zh-CN': '{percent}% 不超过（{stat}）' },
  'report.slowestOne': { en: 'The slowest', 'zh-CN': '最慢' },
  'report.lateGenerator': { en: 'A load generator was late.', 'zh-CN': '发压端滞后。' },
  'report.details': { en: 'Details', 'zh-CN': '详情' },
  'report.openAll': { en: 'Open or close all details', 'zh-CN': '展开或收起全部详情' },
  'report.responseTimes': { en: 'Response times', 'zh-CN': '响应时间' },
  'report.responsesAndChecks': { en: 'Status codes and checks', 'zh-CN': '状态码与检查' },
  'report.generatorsAndEvents': { en: 'Load generators and events', 'zh-CN': '发压端与事件' },
  'report.taskAndData': { en: 'Task and data', 'zh-CN': '任务与数据' },

  'report.measured': { en: 'Measured', 'zh-CN': '实测' },
  'report.baseline': { en: 'Baseline {run}', 'zh-CN': '基线 {run}' },
  'report.change': { en: 'Change', 'zh-CN': '变化' },

  'report.meanRate': { en: 'Mean rate', 'zh-CN': '平均速率' },
  'report.errorsOf': { en: '{failed} of {completed}', 'zh-CN': '{completed} 中有 {failed}' },
  'report.received': { en: 'Received', 'zh-CN': '已接收' },

  'report.overTime': { en: 'Over time', 'zh-CN': '随时间变化' },
  'report.joined': {
    en: 'Each point covers {seconds} s and shows the lowest and highest values, not averages.',
    'zh-CN': '每个点涵盖 {seconds} 秒，显示其中的最低与最高值，而非平均值。',
  },
  'report.noSeconds': {
    en: 'Less than a second was measured, so there are no charts.',
    'zh-CN': '测量时间不足一秒，因此没有图表。',
  },
  'report.logScale': {
    en: 'percentiles, from the planned send time, log scale',
    'zh-CN': '分位，自计划发送时刻起，对数坐标',
  },
  'report.resetZoom': { en: 'Show the whole run', 'zh-CN': '显示全程' },
  'report.asTable': { en: 'Show as table', 'zh-CN': '以表格显示' },
  'report.zoomHint': {
    en: 'Drag to zoom. Esc shows the whole run, arrow keys move the cursor.',
    'zh-CN': '拖动可缩放，Esc 显示全程，方向键移动光标。',
  },
  'report.rateAlt': { en: 'Request rate over time', 'zh-CN': '请求速率随时间变化' },
  'report.iterationRateAlt': { en: 'Iteration rate over time', 'zh-CN': '迭代速率随时间变化' },
  'report.latencyAlt': { en: 'Response time percentiles over time', 'zh-CN': '响应时间分位随时间变化' },
  'report.heatAlt': { en: 'Heat map of response times over time', 'zh-CN': '响应时间热力图' },
  'report.errorsAlt': { en: 'Errors per second by type', 'zh-CN': '每秒错误数，按类型' },
  'report.distributionAlt': { en: 'Distribution of response times', 'zh-CN': '响应时间分布' },

  'report.distribution': { en: 'Response time distribution', 'zh-CN': '响应时间分布' },
  'report.responses': { en: 'responses', 'zh-CN': '响应数' },
  'report.timesNote': {
    en: 'Response time is measured from the planned send time, service time from the actual one. The difference is the schedule lag.',
    'zh-CN': '响应时间自计划发送时刻计，服务时间自实际发送时刻计，二者之差为发送延迟。',
  },
  'report.closedNote': {
    en: 'Each virtual user waits for a response before it sends again. A slow target gets fewer requests, so these times can look too good.',
    'zh-CN': '每个虚拟用户收到响应后才再次发送。被测服务变慢时收到的请求更少，因此这些时间可能偏乐观。',
  },

  'report.metrics': { en: 'Metrics', 'zh-CN': '指标' },
  'report.scenarios': { en: 'Scenarios', 'zh-CN': '场景' },
  'report.stepRequests': { en: 'Requests', 'zh-CN': '请求数' },

  'report.errors': { en: 'Errors', 'zh-CN': '错误' },
  'report.samples': { en: 'Samples (secrets masked)', 'zh-CN': '样本（密钥已隐去）' },

  'report.busiest': {
    en: 'Schedule lag p99 {lag}, busiest engine thread {cpu} of a core.',
    'zh-CN': '发送延迟 p99 为 {lag}，最忙的引擎线程占单核 {cpu}。',
  },
  'report.until': { en: '{from} to {to}, {node}: {detail}', 'zh-CN': '{from} 至 {to}，{node}：{detail}' },
  'report.ledger': {
    en: '{planned} iterations were planned: {started} started, {dropped} dropped, {lost} lost. Of those started, {completed} were completed ({failed} of them failed) and {cancelled} cancelled.',
    'zh-CN':
      '计划 {planned} 次迭代：发起 {started}，丢弃 {dropped}，丢失 {lost}。已发起者中：完成 {completed}（其中失败 {failed}），取消 {cancelled}。',
  },
  'report.balanced': { en: 'The counts add up.', 'zh-CN': '计数平衡。' },
  'report.imbalance': { en: 'The counts do not add up: {what}', 'zh-CN': '计数不平衡：{what}' },

  'report.events': { en: 'Events', 'zh-CN': '事件' },
  'report.noEvents': { en: 'There were no events.', 'zh-CN': '没有事件。' },
  'report.time': { en: 'Time', 'zh-CN': '时间' },
  'report.event': { en: 'Event', 'zh-CN': '事件' },

  'report.task': { en: 'Task', 'zh-CN': '任务' },
  'report.taskFile': { en: 'Task file', 'zh-CN': '任务文件' },
  'report.asCurl': { en: 'As cURL', 'zh-CN': 'cURL 命令' },
  'report.asCommand': { en: 'As a command', 'zh-CN': '命令行' },
  'report.masked': {
    en: 'Secrets are shown as •••. Replace them with the real values before you run it.',
    'zh-CN': '密钥以 ••• 显示，运行前请填回。',
  },
  'report.noTask': {
    en: 'This report was created from a results file, which does not contain the task. Create it from the stored run to include the task.',
    'zh-CN': '本报告由结果文件生成，其中不含任务配置。如需包含任务，请由已存储的运行生成报告。',
  },
  'report.copy': { en: 'Copy', 'zh-CN': '复制' },
  'report.copied': { en: 'Copied', 'zh-CN': '已复制' },
  'report.about': { en: 'About this report', 'zh-CN': '关于本报告' },
  'report.version': { en: 'Stampede {version}, engine {lane}', 'zh-CN': 'Stampede {version}，引擎 {lane}' },
  'report.made': { en: 'created {time}', 'zh-CN': '生成于 {time}' },
  'report.zone': { en: 'Time zone: {zone}.', 'zh-CN': '时区：{zone}。' },
  'report.machine': {
    en: '{name}: version {version}, {cores} cores, {memory}, clock offset {offset}',
    'zh-CN': '{name}：版本 {version}，{cores} 核，{memory}，时钟偏差 {offset}',
  },
  'report.tags': { en: 'Tags', 'zh-CN': '标签' },
  'report.note': { en: 'Note', 'zh-CN': '备注' },
  'report.download': { en: 'Download data', 'zh-CN': '下载数据' },
  'report.dataNote': {
    en: 'This file contains its data as JSON: the summary as --json prints it, and the figures for each second, but not for individual nodes.',
    'zh-CN': '本文件内含 JSON 数据：与 --json 输出一致的汇总，以及不含各节点明细的逐秒数据。',
  },
  'report.compared': { en: 'Comparison with the baseline', 'zh-CN': '与基线比较' },
  'report.metric': { en: 'Figure', 'zh-CN': '指标' },
  'report.thisRun': { en: 'This run', 'zh-CN': '本次运行' },
} as const
