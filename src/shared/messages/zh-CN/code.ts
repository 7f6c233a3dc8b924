import type { code as english } from '../en/code.ts'

export const code: Record<keyof typeof english, string> = {
  'code.needsSteps': '在请求之前或之后执行代码需要步骤。',
  'code.addSteps': '请把请求写成步骤：steps: [{ request: … }]。',
  'code.groupUnknown': 'code.groups 中没有分组 {name}。',
  'code.addGroup': '请把它连同 before 或 after 添加到 code.groups。',
  'code.postmanOnly': '{variable} 是导入的 Postman 请求中的变量。',
  'code.useStepValue': '代码设置的值请写成 {variable}。',
  'code.neverSet': '没有步骤提取 {name}，也没有代码提到它。',
  'code.setIt': "请检查拼写，或用 pm.environment.set('{name}', …) 设置它。",

  'code.invalid': '代码必须是文本或文件。',
  'code.example': '请在 | 之后的各行写 JavaScript，或写出文件名，例如 {example}。',
  'code.tooLong': '脚本超过 200 万个字符。',
  'code.shorten': '请把其中的数据移到数据文件。',
  'code.fileUnread': '文件 {file} 未被读取，因此缺少其代码。',
  'code.runFromFile': '请从任务文件或项目文件夹运行任务，或在此处直接写 JavaScript。',
  'code.valueInvalid': '变量必须是文本、数字、true、false 或 null。',
  'code.valueExample': '请给值加上引号，或写出 value 和 type：{types}。',

  'code.error': '{place}：{problem}',
  'code.testFailed': '{name}：{problem}',
  'code.timeout': '脚本在 {seconds} 秒后仍在等待',
  'code.requestFailed': '代码发出的请求失败：{problem}',
  'code.requestInvalid': '无法发送请求：{problem}',
  'code.nextUnknown': 'setNextRequest：没有名为 {name} 的步骤',
  'code.nextInFlow': 'setNextRequest 仅在步骤按顺序执行、且不使用 flow 或 once 时有效',
  'code.tooManySteps': 'setNextRequest 使一次迭代的请求超过了 {most} 个',
}
