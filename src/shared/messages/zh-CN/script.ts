import type { script as english } from '../en/script.ts'

export const script: Record<keyof typeof english, string> = {
  'script.abortsAtStart': '脚本{file}在测试开始前中止了测试。',
  'script.throwsAtStart': '脚本{file}在测试开始前抛出错误。',
  'script.earlyScenarioVariable':
    '初始化代码读取了由场景设置的 {name}。在 k6 中它得不到该值，而这里会得到该用户某个场景的值。请在函数内读取。',
  'script.noFunction': '脚本{file}没有导出名为{name}的函数。',
  'script.exportFunction': '例如：export default function () { http.get("https://…") }',
  'script.hasErrors': '未发送任何请求。脚本有错误：',
  'script.optionsWrong': '未发送任何请求。脚本的选项有误：',
  'script.notGiven': '缺少文件{file}。请将它与脚本一起拖入，或在命令行使用 stampede run。',
  'script.goesOnWithoutFile':
    '任务中缺少此文件，脚本将在没有它的情况下继续。如果该文件存在，请将它加入任务，或用 stampede run 运行脚本文件。',
  'script.goesOnWithoutModule': '无法加载此模块，脚本将在没有它的情况下继续。{reason}',
  'script.requireByName':
    '未能找到脚本的全部模块。require() 最多使用 {most} 个计算得出的名称，且不能在 eval() 中调用。',
  'script.variablesSent':
    '脚本会复制 __ENV 或动态计算变量名。其他机器只会收到这些变量：{names}。其余变量请用 -e NAME=value 传入。',
  'script.filesWithheld': '脚本打开的文件超过 6 MiB 或 1,000 个，因此这些文件不会随任务保存。',
  'script.runAlone': '请直接运行脚本文件，或缩小这些文件。',
  'script.archiveInvalid': '{file} 已损坏，或不是 k6 归档文件。',
  'script.createArchive': '可用此命令创建：k6 archive script.js',
  'script.arrayTooLarge':
    'SharedArray“{name}”含有随机值或时间，且体积太大，无法保证 setup()、teardown() 和所有用户得到相同的值。',
  'script.fixedArray': '请将此类数组控制在 4 MiB 以内，或根据下标计算其值，或从文件中读取。',
  'script.noSegments': 'Stampede 无法只发送负载的一个分段。',
  'script.useWorkers': '请删除此选项。如需在多台机器间分配负载，请使用工作节点。',
  'script.stageFailed': '{name}() 失败：{reason}',
  'script.needsNode': '脚本包含 setup() 或 teardown()，此命令无法执行它们。',
  'script.startElsewhere': '请在控制台启动该任务，或用 stampede run 运行脚本。',
  'script.logLine': '{text}',

  'script.tooLong': '脚本在 {limit} 后被停止。',
  'script.checkLoops': '请检查是否有无限循环，或目标没有响应。',
  'option.wrong': '{name} 不能是 {value}。',
  'option.write': '请写{wanted}。',
  'option.number': '数字，例如 10',
  'option.duration': "时长，例如 '30s'",
  'option.stages': "阶段列表，例如 [{ duration: '30s', target: 10 }]",
  'option.names': "主机名列表，例如 ['*.example.com']",
  'option.networks': "网段列表，例如 ['10.0.0.0/8']",
  'option.object': '对象',
  'option.withExecutor': '带有 executor 的对象',
  'threshold.metricNotCreated': '通过标准所用的指标 {name} 在脚本中没有创建。',
  'scenario.executorUnknown': '场景 {name} 的 executor 是 {executor}。',
  'scenario.fieldMissing': '场景 {name} 缺少 {field}。',
  'scenario.addField': '请添加 {field}，{executor} 需要它。',
  'scenario.fieldUnknown': '场景 {name} 有未知选项 {field}。',

  'compile.syntax': '存在语法错误：{reason}。',
  'compile.checkSyntax': '请更正该行或上一行。',
  'compile.checkImport': '请检查该导入。',
  'compile.missingExport': '{file} 没有导出 {name}。',
  'compile.ambiguousExport': '{file} 通过多个 export * 得到了 {name}。',
  'compile.dynamicImport': '脚本中不能使用 import()。',
  'compile.importAtTop': "请在文件开头导入该模块：import … from '…'。",
  'compile.missedWait':
    '在此行之前，有请求或暂停发生在 Stampede 无法等待的位置，例如参数默认值、类字段、toJSON() 或 eval()。请将其移到函数或方法体中。',
  'compile.noBrowser': 'Stampede 不运行浏览器测试（k6/browser）。',
  'compile.chooseScenario': '请移除场景 {name}，或用 --scenario 选择其他场景。',
}
