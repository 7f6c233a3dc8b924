import type { monitorFields as english } from '../en/monitor-fields.ts'

export const monitorFields: Record<keyof typeof english, string> = {
  'monitors.nameInvalid': '监控名称须为 1 到 100 个字母、数字或字符 _ . : -',
  'monitors.seriesNameInvalid': '序列名称须为 1 到 100 个字符，且不含引号、花括号、反斜杠和 < > =。',
  'monitors.nameTaken': '名称“{name}”重复。',
  'monitors.rename': '请为其中一个换一个名称。',
  'monitors.example': '例如：{example}',
  'monitors.labelsInvalid': '标签最多 {most} 个，每个由名称和一行文本组成。',
  'monitors.authUnsupported': '监控支持的认证类型为 basic 和 bearer。',
  'monitors.useHeaders': 'API 密钥请写在 headers 中。',
  'monitors.variableUnsupported': '监控不能使用 {variable}。',
  'monitors.variableMissing': '{variable} 没有值。',
  'monitors.defineVariable': '请在 {kind} 或环境中定义它。',
  'monitors.valueInvalid': '代入变量的值后，此项无效。',
  'monitors.checkValues': '请检查变量的值。',
  'monitors.leftOut': '负载发往的服务器与任务中的不同，因此不使用监控“{name}”。',
  'monitors.giveAddress': '请在环境中添加同名监控，或使用 --monitor {name}=URL。',
  'monitors.publicHost': '监控将从公网主机 {host} 读取指标。',
  'monitors.secretWritten': '环境文件会被共享，因此不能保存此密钥。',
  'monitors.useSecret': '请为环境添加一个密钥，并在此填写其名称，例如 {example}。',
  'monitors.sampledInvalid': '采样比例必须在 0% 到 100% 之间。',
  'monitors.traceLinkInvalid': '链接必须是包含 {placeholder} 的 http 或 https URL。',
}
