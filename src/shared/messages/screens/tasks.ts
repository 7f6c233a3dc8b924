import { withAdvice, type Wording } from './wording.ts'

/** Problems and warnings of a task, before it runs. */
export const taskWording: Wording = {
  'variable.addVar': {
    en: 'Add {name} under “Variables” (+ adds that page).',
    'zh-CN': '请在“变量”页（可用 + 添加）中添加 {name}。',
  },
  'variable.addEnv': {
    en: 'Give {name} a value under “Variables” (+ adds that page), or choose an environment that has it.',
    'zh-CN': '请在“变量”页（可用 + 添加）中为 {name} 赋值，或选择含有该值的环境。',
  },
  'environment.setSecret': { en: 'Enter it under “Environments”.', 'zh-CN': '请在“环境”中填写。' },
  'url.writeHost': {
    en: 'Give it a value under “Variables” or “Environments”.',
    'zh-CN': '请在“变量”或“环境”中为它赋值。',
  },
  'start.removeValue': {
    en: 'To use the environment variable, remove the value under “Variables”.',
    'zh-CN': '要使用环境变量，请在“变量”中删除该值。',
  },
  'start.more': { en: '{n} more warnings are not stored.', 'zh-CN': '另有 {n} 条警告未保存。' },
  ...withAdvice(['code.addPool', 'start.usePool'], {
    en: [/(?<=, ).*/, 'set the “User pool” under “More load settings”.'],
    'zh-CN': [/(?<=，).*/, '请在“更多负载设置”中设置“用户池”。'],
  }),
  'data.addPool': {
    en: 'Set the “User pool” under “More load settings”, or choose another “Row order”.',
    'zh-CN': '请在“更多负载设置”中设置“用户池”，或改用其他“取行方式”。',
  },
  'data.supplyFile': {
    en: 'Ask the author of the task for it, and save it as {path}.',
    'zh-CN': '请向任务的作者索取，并保存为 {path}。',
  },
  'data.giveEncoding': {
    en: 'Choose its “Encoding” on the page “Data”, or save the file as UTF-8.',
    'zh-CN': '请在“数据”页选择其“编码”，或将文件另存为 UTF-8。',
  },
  'data.useCommandLine': {
    en: 'Add the file on the page “Data” (+ adds it).',
    'zh-CN': '请在“数据”页（可用 + 添加）添加该文件。',
  },
  'mask.supplyFile': {
    en: 'Add {file} on the page “Data” (+ adds it).',
    'zh-CN': '请在“数据”页（可用 + 添加）添加 {file}。',
  },
  'monitors.giveAddress': {
    en: 'Add a monitor of that name under “Environments”.',
    'zh-CN': '请在“环境”中添加同名监控。',
  },
  'monitored.addMonitor': {
    en: 'Add one on the page “Monitors” (+ adds it), or to the environment.',
    'zh-CN': '请在“监控”页（可用 + 添加）或环境中添加监控。',
  },
  'warning.useForm': {
    en: 'Choose “Form” under “Body”, or add the header Content-Type: application/x-www-form-urlencoded.',
    'zh-CN': '请在“请求体”中选择“表单”，或添加请求头 Content-Type: application/x-www-form-urlencoded。',
  },
  'warning.writeLineBreak': {
    en: 'Type the line break itself, and choose the “Line endings”. In YAML, use double quotes.',
    'zh-CN': '请直接输入换行，并选择“换行符”。在 YAML 中请使用双引号。',
  },
  'grpc.giveProto': { en: 'Add its file with “Choose .proto files…”.', 'zh-CN': '请用“选择 .proto 文件…”添加其文件。' },
  'grpc.protoHint': {
    en: 'Add the file with “Choose .proto files…”, or remove proto to use server reflection.',
    'zh-CN': '请用“选择 .proto 文件…”添加该文件，或删除 proto 以使用服务器反射。',
  },
  'proto.importFolders': {
    en: 'Select the files that it imports too. In a task file, request.protoPath names their folders.',
    'zh-CN': '请同时选择它导入的文件。在任务文件中，可用 request.protoPath 指明其文件夹。',
  },
  'tls.passphraseWays': {
    en: '“Key passphrase” on the page “Transport” (+ adds it).',
    'zh-CN': '“传输”页（可用 + 添加）中的“私钥口令”。',
  },
  'tls.groupsAvailable': { en: 'Under “Key exchange”, use only {groups}.', 'zh-CN': '“密钥交换”中只能使用 {groups}。' },
  'tls.forAllHosts': {
    en: 'To keep the key out of the task, write certificates: {example} instead.',
    'zh-CN': '如果不想把私钥写进任务，请改写为 certificates: {example}。',
  },
  'script.notGiven': {
    en: 'The file {file} is missing. Drop it together with the script.',
    'zh-CN': '缺少文件 {file}。请将它与脚本一起拖入。',
  },
  'script.goesOnWithoutFile': {
    en: 'The task lacks this file, and the script goes on without it. If the file exists, drop it on the editor.',
    'zh-CN': '任务中缺少此文件，脚本将在没有它的情况下继续。如果该文件存在，请将它拖入编辑器。',
  },
  'script.runFromFile': {
    en: 'Import the script itself, or open the task file in the desktop app or in a project folder.',
    'zh-CN': '请导入脚本本身，或在桌面应用或项目文件夹中打开任务文件。',
  },
  'compile.chooseScenario': {
    en: 'Remove the scenario {name} from the script.',
    'zh-CN': '请从脚本中移除场景 {name}。',
  },
}
