import type { ownMetrics as english } from '../en/own-metrics.ts'

export const ownMetrics: Record<keyof typeof english, string> = {
  'metric.notObject': 'metrics 须为每个名称指定类型，但它是{value}。',
  'metric.example': '例如：extract: { backend: header x-backend-ms }, metrics: { backend: time }',
  'metric.typeUnknown': '{value}不是指标类型。',
  'metric.notExtracted': '此步骤没有提取值{name}。',
  'metric.twoTypes': '指标{name}有两种类型：{type} 和 {other}。',
  'metric.nameInvalid': '{name}不能用作指标名称。名称最多 100 个字符，可含文字、数字、空格和 _ . / -',
  'metric.builtIn': '{name}是内置指标的名称。',
  'metric.nameOfPart': '指标{name}与某个步骤、事务或场景同名。',
  'metric.rename': '请为每个指标取一个独有的名称，以便阈值引用。',
  'metric.tooMany': '一个任务最多可写明 {most} 个自定义指标。',
  'metric.fewerNames': '请勿用 ID 等会变化的值生成名称。',
  'metric.noFigure': '{name}是 {type} 类型的指标，没有这项数值。',
  'metric.thresholdExample': '例如：{example}',
  'metric.rateExample': '对于步骤，请写作 {name}: errors<1%；对于自定义指标，请写作 {name}: rate{condition}。',
  'metric.notListed': '{name}是提取的值，但不是指标。',
  'metric.list': '请在步骤中写明它的类型，例如 metrics: { {name}: {type} }',
  'metric.needs.number': '指标 {name} 需要 1.5 这样的数字，但得到 {value}',
  'metric.needs.time': '指标 {name} 需要 40、40ms 或 0.04s 这样的时间，但得到 {value}',
  'metric.needs.counter': '计数器 {name} 需要不小于 0 的数字，但得到 {value}',
  'metric.needs.rate': '比率 {name} 需要 true、false、1 或 0，但得到 {value}',
  'metric.otherText': '其他文本',
  'metric.namesLeftOut':
    '代码生成的指标名称超过 {most} 个。其余名称未被记录，针对这类名称的阈值不通过。请勿用 ID 等会变化的值生成名称。',
  'metric.typesMixed': '代码以不同的类型记录了 {names}。只保留了一种类型，针对这类名称的阈值不通过。',
  'metric.timingInvalid': '{value}不是 Server-Timing 中的名称。',
}
