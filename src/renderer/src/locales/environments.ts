/** Texts of the environments. */
export const environmentText = {
  'shell.environments': { en: 'Environments', 'zh-CN': '环境' },
  'environments.one': { en: 'Environment', 'zh-CN': '环境' },
  'environments.none': { en: 'No environment', 'zh-CN': '不使用环境' },
  'environments.any': { en: 'Any environment', 'zh-CN': '任意环境' },
  'environments.named': { en: 'Environment: {name}', 'zh-CN': '环境：{name}' },
  'environments.missing': { en: '{name} (missing)', 'zh-CN': '{name}（不存在）' },
  'environments.forRuns': {
    en: 'The environment in which tasks are run and tried',
    'zh-CN': '运行和试发任务时使用的环境',
  },
  'environments.onMachine': { en: 'Stored on this machine', 'zh-CN': '保存在本机' },
  'environments.new': { en: 'New environment', 'zh-CN': '新建环境' },
  'environments.import': { en: 'Import from Postman', 'zh-CN': '从 Postman 导入' },
  'environments.empty': { en: 'No environments yet', 'zh-CN': '还没有环境' },
  'environments.emptyText': {
    en: 'An environment holds the addresses and variables of one system, such as staging. Choose it beside Run to test that system without editing the task.',
    'zh-CN': '环境保存某个系统（如预发布）的地址和变量。在“运行”旁选择它，无需修改任务即可测试该系统。',
  },
  'environments.mendFile': {
    en: 'Correct the file in a text editor. It is not changed until then.',
    'zh-CN': '请用文本编辑器修正该文件。在此之前不会改动它。',
  },
  'environments.name': { en: 'Name', 'zh-CN': '名称' },
  'environments.target': {
    en: 'Address that replaces the main server of a task (optional)',
    'zh-CN': '替换任务主服务器的地址（可选）',
  },
  'environments.servers': { en: 'Other servers', 'zh-CN': '其他服务器' },
  'environments.serversNote': {
    en: 'Such as a login server. Those not listed stay as they are.',
    'zh-CN': '例如登录服务器。未列出的保持不变。',
  },
  'environments.from': { en: 'Address in the task', 'zh-CN': '任务中的地址' },
  'environments.to': { en: 'Address in this environment', 'zh-CN': '此环境中的地址' },
  'environments.variables': { en: 'Variables', 'zh-CN': '变量' },
  'environments.variablesNote': {
    en: 'They replace the values in the task: {uses}',
    'zh-CN': '它们会替换任务中的值：{uses}',
  },
  'environments.secrets': { en: 'Secrets', 'zh-CN': '密钥' },
  'environments.secretsNote': {
    en: 'Variables whose values are masked, and never written to a project.',
    'zh-CN': '这些变量的值会被遮盖，且不会写入项目。',
  },
  'environments.secretSet': { en: 'Set. Type to replace it.', 'zh-CN': '已设置，输入可替换。' },
  'environments.secretUnset': { en: 'No value on this machine', 'zh-CN': '本机上没有值' },
  'environments.lost': {
    en: 'Type the value of {name} again. The browser does not store it.',
    'zh-CN': '请重新输入 {name} 的值。浏览器不会存储它。',
  },
  'environments.notSaved': { en: 'Not saved', 'zh-CN': '未保存' },
  'environments.staysDraft': {
    en: 'Your changes to this environment are not saved, and runs do not use them: {name}',
    'zh-CN': '你对此环境的更改尚未保存，运行不会使用它们：{name}',
  },
  'environments.save': { en: 'Save', 'zh-CN': '保存' },
  'environments.saved': { en: 'Saved', 'zh-CN': '已保存' },
  'environments.discard': { en: 'Discard changes', 'zh-CN': '放弃更改' },
  'environments.delete': { en: 'Delete', 'zh-CN': '删除' },
  'environments.keep': { en: 'Cancel', 'zh-CN': '取消' },
  'environments.deleteTitle': { en: 'Delete {name}?', 'zh-CN': '删除 {name}？' },
  'environments.deleteText': {
    en: 'The values of its secrets are deleted too. Its runs stay in the history.',
    'zh-CN': '其密钥的值也会被删除。它的运行仍保留在历史记录中。',
  },
} as const
