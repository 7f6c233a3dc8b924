import type { code as english } from '../en/code.ts'

export const code: Record<keyof typeof english, string> = {
  'code.needsSteps': '在请求之前或之后执行代码需要步骤。',
  'code.addSteps': '请把请求写成步骤：steps: [{ request: … }]。',
  'code.groupUnknown': 'code.groups 中没有分组 {name}。',
  'code.addGroup': '请把它连同 before 或 after 添加到 code.groups。',
  'code.postmanOnly': '{variable} 是导入的 Postman 请求中的变量。',
  'code.useStepValue': '代码设置的值请写成 {variable}。',
  'code.neverSet': '没有步骤提取 {name}，也没有代码设置它。',
  'code.setIt': "请检查拼写，或用 pm.environment.set('{name}', …) 设置它。",

  'code.invalid': '代码必须是文本或文件。',
  'code.example': '请在 | 之后的各行写 JavaScript，或写出文件名，例如 {example}。',
  'code.tooLong': '脚本超过 200 万个字符。',
  'code.shorten': '请把其中的数据移到数据文件。',
  'code.fileUnread': '文件 {file} 未被读取，因此缺少其代码。',
  'code.runFromFile': '请从任务文件或项目文件夹运行任务，或在此处直接写 JavaScript。',
  'code.valueInvalid': '变量必须是文本、数字、true、false 或 null。',
  'code.valueExample': '请给值加上引号，或写出 value 和 type：{types}。',

  'code.fileUnreadable': '无法读取 {file}：{reason}。',
  'code.fileUnused': '运行的是其 "text"，而不是 {file} 中与之不同的代码。',
  'code.fileOrText': '删除 "text" 以运行该文件，或直接用代码文本代替这两个字段。',
  'code.checkPath': '请检查路径。它相对于任务文件。',
  'code.postmanNested': 'Postman 的变量不能写在另一个表达式里。',
  'code.postmanHttp': '只有 HTTP 请求才能按 Postman 的方式发送。',
  'code.removePostman': '请删除 postman，并把它的变量写成 {{step.NAME}}。',
  'code.variableVaries': '代码的变量只能使用 vars 和 env；在 data 作用域中还可以使用列和 draw。',
  'code.setInScript': '请在脚本中设置它，或在 draw 中命名后用于 data 作用域。',
  'code.newUsers': '按速率运行时，每次迭代都是新的虚拟用户。因此共享代码每次都会执行，代码保存的令牌也会重新获取。',
  'code.addPool': '要保留用户及其变量，请在负载中添加 users，或使用 --users。',
  'code.syntax': '{place}，第 {line} 行：{problem}。',
  'code.fixSyntax': '请修正 JavaScript。',
  'code.failsEachTime': '与在 Postman 中一样，此脚本每次都会失败。',
  'code.moduleUnknown': '{place}，第 {line} 行：没有模块 {name}。',
  'code.modules': '代码可以 require {names}。其他函数可以复制到共享代码中。',

  'shared.setElsewhere':
    '{nodes} 上的用户读取了只由其他机器上的用户设置的共享值：{names}。每台机器各有一份：请在准备步骤中设置，或只用一台机器。',
  'shared.changedApart':
    '{nodes} 上的用户修改了相同的共享值：{names}。每台机器各有一份，因此计数器或列表只涵盖所在的机器。',
  'shared.late':
    '{nodes} 上的用户可能读到了旧的共享值：{names}。使用不同大文件或迁移过的场景在不同进程中运行，进程之间交换值有延迟。',
  'shared.teardown': '清理步骤读取的共享值不含工作节点所做的修改：{names}。它只能看到准备步骤和本进程的值。',

  'code.error': '{place}：{problem}',
  'code.testFailed': '{name}：{problem}',
  'code.waitsLong': '{place} 已等待 {seconds} 秒。它是否从未调用回调，或有 Promise 从未完成？',
  'code.notPassedOn': '变量 {name} 是 {kind}，虚拟用户得不到它。请设置数字、文本、日期、列表或普通对象。',
  'code.noText': '无法发送 {name}：{problem}',
  'code.linesLeftOut':
    '已省略的行数：{count}。施加负载时，代码每个线程每秒记录 {most} 行；--verbose 或 --console-output FILE 会保留全部。',
  'code.keepsRow':
    '代码在登录期间读取了 {name}，因此每个用户保留自己的一行。如需每次迭代换一行，请为该文件设置 mode: sequential。',
  'code.givenHeaderChanged':
    '请求头 {name} 并非总是按 --header 给出的值发送：脚本或请求体修改了它。要发送你给出的值，请从集合中去掉这处修改。',
  'code.fixedValue': '代码会修改 {name}，但此处在任何代码运行之前就需要 {fixed}。',
  'code.writeHost': '如需发往代码设置的主机，请写 {url}。否则请为代码中的变量换一个名称。',
  'code.rename': '请为代码中的变量换一个名称。',
  'code.removed': '代码删除了此步骤需要的 {name}',
  'code.neverCame': '没有代码设置 {name}，而 auth 或所有步骤共用的请求头需要它',
  'code.readTooEarly': '{earlier} 读取 {part} 之后，{later} 又修改了它，签名会因此出错；请改为共享函数并最后调用',
  'code.replacedTooEarly': '{earlier} 在 {later} 为 {part} 设置值之前就替换了它；请改为共享函数并最后调用',
  'code.timeout': '脚本在 {seconds} 秒后仍在等待',
  'code.requestFailed': '代码发出的请求失败：{problem}',
  'code.requestInvalid': '无法发送请求：{problem}',
  'code.nextUnknown': 'setNextRequest：没有名为 {name} 的步骤',
  'code.nextInFlow': 'setNextRequest 仅在步骤按顺序执行、且不使用 flow 或 once 时有效',
  'code.stopAsked': '{method} 已停止该用户；除非阈值停止运行，否则其他用户会继续',
  'code.tooManySteps': 'setNextRequest 使一次迭代的请求超过了 {most} 个',
}
