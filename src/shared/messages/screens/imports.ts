import { withAdvice, type Wording } from './wording.ts'

/** The notes of an import are shown again before each run, when its box is closed. */
export const importWording: Wording = {
  'gaps.drop': {
    en: 'To run without it, open the task and choose “Drop” beside its name.',
    'zh-CN': '如需不带这些内容运行，请打开任务，并点击其名称旁的“舍弃”。',
  },
  'madeUp.give': {
    en: 'Enter each id at the top of the task, and choose “Use this id”.',
    'zh-CN': '请在任务顶部填写每个 id，并点击“使用此 id”。',
  },
  'gaps.refusesRun': {
    en: 'A run is refused until you choose “Drop” beside its name.',
    'zh-CN': '在你点击其名称旁的“舍弃”之前，运行会被拒绝。',
  },
  ...withAdvice(
    [
      'imports.skipped.unknown-host',
      'imports.skipped.no-host',
      'imports.skipped.variable-host',
      'imports.skipped.host-value',
    ],
    {
      en: [/(?<=is used\. ).*/, 'Enter the “Server” right after the import, or change the URLs.'],
      'zh-CN': [/(?<=\{server\})[。：].*/, '。请在导入后随即填写“服务器”，或修改 URL。'],
    },
  ),
  'imports.skipped.no-value': {
    en: 'No value yet. Enter it under “Variables”, or choose an environment that has it.',
    'zh-CN': '尚无取值。请在“变量”中填写，或选择含有该值的环境。',
  },
  'imports.skipped.no-property': {
    en: 'No value yet. Enter it under “Variables”.',
    'zh-CN': '尚无取值。请在“变量”中填写。',
  },
  'imports.skipped.as-written': {
    en: 'It has no value, so it is sent as written. In a URL, its braces may be percent-encoded. If the requests need one, enter it under “Variables”.',
    'zh-CN': '没有取值，因此按原样发送。在 URL 中，花括号可能会被百分号编码。如果请求需要取值，请在“变量”中填写。',
  },
  'imports.skipped.secret-as-written': {
    en: 'This secret has no value, so it is sent as written. If the requests need one, enter it under “Variables”.',
    'zh-CN': '这个机密值没有取值，因此会按原样发送。如果请求需要它，请在“变量”中填写。',
  },
  'imports.skipped.empty-secret': {
    en: 'This secret is empty. If the requests need it, enter it under “Variables”.',
    'zh-CN': '这个机密值为空。如果请求需要它，请在“变量”中填写。',
  },
  'imports.skipped.made-up': {
    en: 'A made-up value is sent. Enter the real one under “Variables”.',
    'zh-CN': '将发送一个虚构的值。请在“变量”中填写真实的值。',
  },
  'imports.skipped.made-up-id': {
    en: 'These ids are made up, so no request changes their records until you confirm them in the task.',
    'zh-CN': '这些 id 是虚构的，在你于任务中确认它们之前，不会有请求修改对应的记录。',
  },
  'imports.skipped.default-property': {
    en: 'No value, so {value} is sent, as in JMeter. Enter one under “Variables”.',
    'zh-CN': '没有取值，因此与 JMeter 一样发送 {value}。请在“变量”中填写。',
  },
  'imports.skipped.lost-property': {
    en: 'This property gets no value from "{script}", which is not executed. Without one, __P gives its default or 1. Enter one under “Properties…” right after the import.',
    'zh-CN':
      '"{script}" 不会执行，因此不会为此属性赋值。没有值时，__P 返回其默认值或 1。请在导入后随即在“属性…”中填写。',
  },
  'imports.skipped.open-property': {
    en: 'The load uses the default of this property, even if "{setter}" sets it during the run. Set the load under “Load and thresholds”.',
    'zh-CN': '即使 "{setter}" 在运行期间设置了此属性，负载仍使用它的默认值。请在“负载与通过标准”中设置负载。',
  },
  'imports.skipped.load-unknown': {
    en: 'The load depends on this value, which is not known before the run. Enter it as {name} under “Properties…” right after the import. Without that, the task has {value} in its place.',
    'zh-CN':
      '负载取决于此值，而它在运行前无法确定。请在导入后随即在“属性…”中以 {name} 为名填写；否则任务中以 {value} 代替。',
  },
  'imports.skipped.no-number': {
    en: 'No value yet, so {value} is used. Change it in the task, or enter it under “Properties…” right after the import.',
    'zh-CN': '尚无取值，因此使用了 {value}。请在任务中修改，或在导入后随即在“属性…”中填写。',
  },
  'imports.skipped.taken-as-unset': {
    en: 'The import needs this environment variable, and takes it as not set. Enter it under “Properties…” right after the import.',
    'zh-CN': '导入需要此环境变量，现按未设置处理。请在导入后随即在“属性…”中填写。',
  },
  'imports.skipped.machine-name': {
    en: 'This is not sent: its name contains a variable of the machine, which reports would show. If that is no secret, add it to the request yourself.',
    'zh-CN': '不会发送此项：其名称含有本机的环境变量，报告中会显示该值。如果它不是机密，请自行添加到请求中。',
  },
  'imports.skipped.processor-variable': {
    en: 'The processor does not get this environment variable. Enter it under “Properties…” right after the import.',
    'zh-CN': '处理器得不到此环境变量。请在导入后随即在“属性…”中填写。',
  },
  'imports.skipped.processor-elsewhere': {
    en: 'The processor cannot be read from here, so it is not executed. Open the script in the desktop app.',
    'zh-CN': '此处无法读取处理器，因此不会执行它。请在桌面应用中打开脚本。',
  },
  'imports.skipped.base-path': {
    en: 'This is the document’s base path, which is missing from your server address. To include it, enter {server} under “Choose requests…”.',
    'zh-CN': '这是文档的基础路径，你给出的服务器地址中没有它。要保留它，请在“选择请求…”中填写 {server}。',
  },
  'imports.skipped.host-fails': {
    en: 'Its server needs the variable {name}, which has no value, so this request fails. Enter it under “Variables”.',
    'zh-CN': '其服务器需要变量 {name}，但该变量没有取值，因此此请求会失败。请在“变量”中填写。',
  },
  'imports.skipped.environment-open': {
    en: 'None of these environments is used. Choose one under “Choose requests…”.',
    'zh-CN': '未使用其中任何环境。请在“选择请求…”中选择一个。',
  },
  'imports.skipped.body-file': {
    en: 'Its body is in a file that cannot be read from here. Add that file under “Body”.',
    'zh-CN': '请求体所在文件无法从此处读取。请在“请求体”中添加该文件。',
  },
  'imports.skipped.external-ref': {
    en: 'It is in another file. Bundle the document into one file, and import that.',
    'zh-CN': '位于其他文件。请先把文档合并为一个文件，然后导入。',
  },
  'imports.skipped.k6-script': {
    en: 'Import this k6 script as a task of its own: {path}',
    'zh-CN': '请把此 k6 脚本作为单独的任务导入：{path}',
  },
  'imports.skipped.plan-beside': {
    en: 'This JMeter plan cannot be read from here. Import it as a task of its own.',
    'zh-CN': '无法从此处读取该 JMeter 计划。请把它作为单独的任务导入。',
  },
  'imports.skipped.one-timeout': {
    en: 'A task has one timeout for all requests: “Request timeout” on the page “Transport” (+ adds it).',
    'zh-CN': '一个任务的所有请求共用一个超时，即“传输”页（可用 + 添加）中的“请求超时”。',
  },
  'imports.skipped.http-version': {
    en: 'A task has one version of HTTP for all requests: “HTTP version” on the page “Transport” (+ adds it).',
    'zh-CN': '一个任务的所有请求使用同一个版本，即“传输”页（可用 + 添加）中的“HTTP 版本”。',
  },
  'chains.checkLogin': {
    en: 'Check the name and the password. If the description lacks the login, enter its path.',
    'zh-CN': '请检查用户名和密码。如果描述中没有登录操作，请填写登录路径。',
  },
  'chains.nameLogin': {
    en: 'To log in there, enter {url} as the path of the login.',
    'zh-CN': '如要在那里登录，请将 {url} 填为登录路径。',
  },
  'chains.giveLogin': {
    en: 'Check the server. If it needs a login, enter an account or a key.',
    'zh-CN': '请检查服务器。如果需要登录，请填写账号或密钥。',
  },
  'chains.giveServer': {
    en: 'Enter the server, such as {server}, under “Choose requests…”.',
    'zh-CN': '请在“选择请求…”中填写服务器，例如 {server}。',
  },
  'chains.setValue': { en: 'Enter the value in place of {name}.', 'zh-CN': '请直接填写取值来代替 {name}。' },
  'jmeter.giveLoad': {
    en: 'Give {name} a value in the “Properties of the import”, which appear when you open the plan as a file.',
    'zh-CN': '请在“导入所用的属性”中为 {name} 赋值；以文件方式打开计划时会显示该对话框。',
  },
  'import.recordSite': {
    en: 'Choose “Record a site” instead. Or import a HAR recording of a visit.',
    'zh-CN': '请改用“录制网站”。也可以导入访问过程的 HAR 录制文件。',
  },
  'import.runScript': { en: 'Import it as a file that ends with .js.', 'zh-CN': '请以 .js 结尾的文件导入。' },
  'import.postmanWithVariables': { en: 'Import them together with their collection.', 'zh-CN': '请与其集合一起导入。' },
  'insomnia.exportCollection': { en: 'Export the collection, and import that.', 'zh-CN': '请导出集合，然后导入它。' },
  'list.useCommand': {
    en: 'Split the list into files of less than 4 MiB.',
    'zh-CN': '请把列表拆分为多个小于 4 MiB 的文件。',
  },
  'list.split': { en: 'Split the list into several files.', 'zh-CN': '请把列表拆分为多个文件。' },
  'record.otherUser': {
    en: 'Check the name and the password, or choose “Log in as another user”.',
    'zh-CN': '请检查用户名和密码，或选择“以其他用户登录”。',
  },
  'record.anyCertificate': {
    en: 'If you trust the site, choose “Accept any certificate”.',
    'zh-CN': '如果你信任该网站，请选择“接受任何证书”。',
  },
}
