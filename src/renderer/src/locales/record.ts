/** Texts of the recording of a site. */
export const recordText = {
  'record.title': { en: 'Record a site', 'zh-CN': '录制网站' },
  'record.record': { en: 'Record', 'zh-CN': '录制' },
  'record.what': {
    en: 'Stampede opens the site in a browser window and records what you do there. Your visit becomes a task that many virtual users can run.',
    'zh-CN': 'Stampede 会在浏览器窗口中打开网站，并录制你的操作。这次访问会成为一个任务，可以模拟多个用户运行。',
  },
  'record.address': { en: 'Address of the site', 'zh-CN': '网站地址' },
  'record.open': { en: 'Open browser', 'zh-CN': '打开浏览器' },
  'record.opening': { en: 'Opening…', 'zh-CN': '正在打开…' },
  'record.insecure': { en: 'Accept any certificate', 'zh-CN': '接受任何证书' },
  'record.insecureNote': {
    en: 'For test systems whose certificate the browser does not trust.',
    'zh-CN': '适用于证书不受浏览器信任的测试系统。',
  },
  'record.allowHost': { en: 'Allow {host} and continue', 'zh-CN': '允许 {host} 并继续' },

  'record.har': { en: 'Use a recording from your own browser', 'zh-CN': '使用自己浏览器保存的录制文件' },
  'record.harHow': {
    en: 'Open the developer tools (F12) and choose Network. Use the site, then export a HAR file and drop it here. In Chrome, first allow HAR with sensitive data in the DevTools settings, then choose that export.',
    'zh-CN':
      '打开开发者工具（F12）并选择“网络”。操作网站后，导出 HAR 文件并拖放到这里。在 Chrome 中，请先在开发者工具的设置里允许生成含敏感数据的 HAR，并选择该导出方式。',
  },
  'record.chooseHar': { en: 'Choose a HAR file…', 'zh-CN': '选择 HAR 文件…' },
  'record.reading': { en: 'Reading the file…', 'zh-CN': '正在读取文件…' },
  'record.noWindow': {
    en: 'Stampede cannot open a browser window on your screen from here. There are two other ways:',
    'zh-CN': 'Stampede 无法从这里在你的屏幕上打开浏览器窗口。还有两种方法：',
  },
  'record.own': { en: 'Record with the command line on your own machine', 'zh-CN': '在自己的电脑上用命令行录制' },
  'record.ownHow': {
    en: 'The command opens a browser window. Close it when you are done, then drop the new files here.',
    'zh-CN': '该命令会打开浏览器窗口。关闭窗口后，把生成的文件拖放到这里。',
  },
  'record.command': { en: 'Command for recording', 'zh-CN': '录制命令' },

  'record.visit': { en: 'Use the site in the other window', 'zh-CN': '请在另一个窗口中操作网站' },
  'record.visitHow': {
    en: 'Do what your virtual users should do. If they log in, log in too.',
    'zh-CN': '请完成压测用户要做的操作。如果他们需要登录，也请登录。',
  },
  'record.visitEnd': {
    en: 'When you have finished, close the window or press Stop.',
    'zh-CN': '完成后，关闭该窗口或按“停止”。',
  },
  'record.stop': { en: 'Stop', 'zh-CN': '停止' },
  'record.recording': { en: 'Recording', 'zh-CN': '正在录制' },
  'record.steps': { en: 'Steps', 'zh-CN': '步骤' },
  'record.count': { en: '{n} step | {n} steps', 'zh-CN': '{n} 个步骤' },
  'record.waiting': {
    en: 'Each request to the site becomes a step. Images, scripts and other sites are left out.',
    'zh-CN': '网站的每个请求都会成为一个步骤。图片、脚本和其他网站不会录制。',
  },
  'record.full': {
    en: 'A task has at most {most} steps. Some GET requests are left out.',
    'zh-CN': '一个任务最多有 {most} 个步骤，只读取数据的请求会被省略。',
  },

  'record.find': { en: 'Find the values that change', 'zh-CN': '查找会变化的值' },
  'record.findHow': {
    en: 'Tokens, ids and similar values change with every visit. To find them, Stampede sends the recorded requests once more and compares the responses.',
    'zh-CN': '令牌、ID 等值每次访问都会变化。为了找出它们，Stampede 会把录制的请求再发送一次，并比较响应。',
  },
  'record.savedAgain': {
    en: 'Anything these requests save, such as an order, is saved a second time.',
    'zh-CN': '这些请求写入的数据会再次写入，例如重复下单。',
  },
  'record.otherUser': { en: 'Log in as another user', 'zh-CN': '以其他用户登录' },
  'record.otherUserNote': {
    en: 'Finds more values, such as user ids. You recorded as {user}.',
    'zh-CN': '可以找到更多的值，例如用户 ID。录制时的用户是 {user}。',
  },
  'record.userMissing': { en: 'Enter the name and the password.', 'zh-CN': '请输入用户名和密码。' },
  'record.pauses': { en: 'Keep the pauses between the steps', 'zh-CN': '保留步骤之间的停顿' },
  'record.send': { en: 'Send the requests again', 'zh-CN': '再次发送请求' },
  'record.sending': { en: 'Sending the requests again', 'zh-CN': '正在再次发送请求' },
  'record.sent': { en: '{sent} of {of} sent', 'zh-CN': '已发送 {sent} / {of}' },

  'record.discard': { en: 'Discard', 'zh-CN': '放弃' },
  'record.discardAll': { en: 'Discard the recording?', 'zh-CN': '放弃这次录制？' },
  'record.keep': { en: 'Keep', 'zh-CN': '保留' },
  'record.again': { en: 'Record again', 'zh-CN': '重新录制' },
  'record.failed': { en: 'This recording cannot become a task', 'zh-CN': '无法用这次录制创建任务' },

  'review.open': { en: 'Open in editor', 'zh-CN': '在编辑器中打开' },
  'review.values': { en: 'Values in the requests', 'zh-CN': '请求中的值' },
  'review.none': {
    en: 'No value differs between two visits. All requests are sent as recorded.',
    'zh-CN': '两次访问之间没有变化的值。所有请求都按录制内容发送。',
  },
  'review.value': { en: 'Recorded value', 'zh-CN': '录制的值' },
  'review.place': { en: 'Sent in', 'zh-CN': '发送位置' },
  'review.source': { en: 'Comes from', 'zh-CN': '来源' },
  'review.as': { en: 'In the load test', 'zh-CN': '压测中' },
  'review.step': { en: 'Step {step}', 'zh-CN': '步骤 {step}' },
  'review.from.extracted': { en: 'Response of step {step}', 'zh-CN': '步骤 {step} 的响应' },
  'review.from.user': { en: 'Login', 'zh-CN': '登录信息' },
  'review.from.password': { en: 'Login', 'zh-CN': '登录信息' },
  'review.from.typed': { en: 'Text that you typed', 'zh-CN': '你输入的文本' },
  'review.from.time': { en: 'Time of the request', 'zh-CN': '请求的时间' },
  'review.from.random': { en: 'Random id', 'zh-CN': '随机 ID' },
  'review.from.lost': { en: 'Not found this time', 'zh-CN': '这次没有找到' },
  'review.from.fixed': { en: 'Same in both visits', 'zh-CN': '两次访问相同' },
  'review.from.own': { en: 'As recorded; may differ for other users', 'zh-CN': '与录制时相同；其他用户可能不同' },
  'review.as.found': { en: 'New each time', 'zh-CN': '每次重新获取' },
  'review.as.fixed': { en: 'As recorded', 'zh-CN': '与录制时相同' },
  'review.as.variables': { en: 'From the variables', 'zh-CN': '取自变量' },
  'review.as.data': { en: 'From the data', 'zh-CN': '取自数据' },
  'review.choice': { en: '"{name}" in the load test', 'zh-CN': '压测中的 "{name}"' },
  'review.showFixed': {
    en: 'Show {n} value that does not change | Show {n} values that do not change',
    'zh-CN': '显示 {n} 个不变的值',
  },
  'review.users': {
    en: 'The load test logs in as {users}. Add more users in the editor, on the “Data” tab.',
    'zh-CN': '压测将以 {users} 登录。可以在编辑器的“数据”选项卡中添加更多用户。',
  },
  'review.socketMessages': {
    en: 'The page sent these messages over a WebSocket. They are not part of the task, so the data that they create will be missing.',
    'zh-CN': '页面通过 WebSocket 发送了以下消息。它们不在任务中，因此压测时不会保存这些消息要写入的数据。',
  },
  'review.replacing': {
    en: 'These requests send a whole document as recorded, for example all settings. Virtual users will overwrite each other’s changes.',
    'zh-CN': '这些请求会按录制时的内容发送整个文档（例如全部设置），因此用户会撤销其他人保存的更改。',
  },
  'review.shortened': {
    en: 'The recording is very large. Only the beginning of long responses like these was searched for values.',
    'zh-CN': '录制内容非常大。对于较长的响应，只在其开头部分查找了值，例如以下响应。',
  },
  'review.different': {
    en: 'These responses differ from the recorded ones (now / recorded). Check their steps in the editor.',
    'zh-CN': '这些响应与录制时不同（现在 / 录制时）。请在编辑器中检查对应的步骤。',
  },
  'review.leftOut': { en: 'These requests are not part of the task.', 'zh-CN': '这些请求不在任务中。' },
  'review.leftOut.lost': {
    en: '“{name}” ({value}) was not in any response this time',
    'zh-CN': '这次没有响应包含“{name}”（{value}）',
  },
  'review.leftOut.gone': { en: 'it asked for something that no longer exists', 'zh-CN': '请求的内容已不存在' },
  'review.leftOut.waits': {
    en: 'the response was very slow, probably because of long polling',
    'zh-CN': '服务器等待了很久，可能是在等待新消息',
  },
  'review.leftOut.limit': { en: 'a task has at most {most} steps', 'zh-CN': '一个任务最多有 {most} 个步骤' },
  'review.leftOut.unanswered': { en: 'there was no response in the recording', 'zh-CN': '录制中没有响应' },
  'review.leftOut.otherSite': { en: 'it goes to another site', 'zh-CN': '发往其他网站' },
  'record.importRemoved': {
    en: 'The task that was imported without dynamic values was deleted.',
    'zh-CN': '已删除普通导入创建的任务。',
  },
  'review.stepAndMore': { en: '{step} and {n} more | {step} and {n} more', 'zh-CN': '{step}，另有 {n} 处' },
  'review.and': { en: ' and ', 'zh-CN': ' 和 ' },
} as const
