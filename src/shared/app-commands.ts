import type { Language } from './messages/message.ts'

export interface AppCommand extends Record<Language, string> {
  /** Further words, of both languages, by which the palette finds it. */
  words?: string
  /** As `comboOf` writes them. The first is shown. */
  keys?: readonly string[]
  /** The menu of the desktop app handles the key, so a browser has none. */
  isKeyOfMenu?: true
}

const LIST = {
  'new-task': { en: 'New task', 'zh-CN': '新建任务', words: 'empty blank url 空白', keys: ['mod+n', 'n'] },
  record: { en: 'Record a site', 'zh-CN': '录制网站', words: 'new browser 新建 浏览器' },
  import: {
    en: 'Import…',
    'zh-CN': '导入…',
    words: 'file folder collection postman bruno insomnia jmeter k6 har openapi swagger artillery taurus 文件夹 集合',
  },
  'new-from-clipboard': {
    en: 'Paste a URL or cURL',
    'zh-CN': '粘贴 URL 或 cURL',
    words: 'new clipboard 新建 剪贴板',
    keys: ['mod+shift+v'],
  },
  'open-files': { en: 'Open a file…', 'zh-CN': '打开文件…', keys: ['mod+o'], isKeyOfMenu: true },
  'open-folder': {
    en: 'Open a project folder…',
    'zh-CN': '打开项目文件夹…',
    words: 'git repository 仓库',
    keys: ['mod+shift+o'],
    isKeyOfMenu: true,
  },
  'close-folder': { en: 'Close the project folder', 'zh-CN': '关闭项目文件夹' },

  run: { en: 'Run', 'zh-CN': '运行', words: 'start rerun again 开始 再次', keys: ['mod+Enter'] },
  'run-as': { en: 'Run as…', 'zh-CN': '运行方式…', words: 'smoke stress soak spike options 冒烟 压力 选项' },
  'try-once': { en: 'Try once', 'zh-CN': '试发一次', words: 'send debug 发送 调试', keys: ['mod+shift+Enter'] },
  stop: { en: 'Stop', 'zh-CN': '停止', keys: ['mod+.'] },
  'stop-all': { en: 'Stop all runs', 'zh-CN': '停止所有运行', keys: ['mod+shift+.', 'mod+shift+>'] },

  undo: { en: 'Undo', 'zh-CN': '撤销', keys: ['mod+z'] },
  redo: { en: 'Redo', 'zh-CN': '重做', keys: ['mod+shift+z', 'mod+y'] },
  find: { en: 'Find', 'zh-CN': '查找', words: 'search filter 搜索 筛选', keys: ['mod+f'] },
  'edit-url': { en: 'Edit the URL', 'zh-CN': '编辑 URL', words: 'address 地址', keys: ['mod+l'] },
  thresholds: { en: 'Thresholds', 'zh-CN': '阈值', words: 'pass fail slo 通过' },
  accounts: { en: 'Accounts and data', 'zh-CN': '账号与数据', words: 'csv users login 用户 登录' },
  'hand-over': { en: 'Hand over…', 'zh-CN': '移交…', words: 'export pipeline ci colleague 导出 流水线 同事' },

  'edit-task': { en: 'Edit the task', 'zh-CN': '编辑任务' },
  'restore-task': {
    en: 'Restore the task of this run',
    'zh-CN': '恢复此次运行的任务',
    words: 'earlier version 早先 版本',
  },
  'change-rate': { en: 'Change the load', 'zh-CN': '调整负载', words: 'rate users 速率 用户', keys: ['r'] },
  span: { en: 'Whole run / last 2 min', 'zh-CN': '全程 / 最近 2 分钟', words: 'chart 图表', keys: ['t'] },
  scale: { en: 'Logarithmic / linear scale', 'zh-CN': '对数 / 线性坐标', words: 'chart 图表', keys: ['l'] },
  report: { en: 'Export report…', 'zh-CN': '导出报告…', words: 'download html 下载', keys: ['mod+e'] },
  share: { en: 'Share…', 'zh-CN': '分享…', words: 'export report 导出 报告' },
  compare: { en: 'Compare runs', 'zh-CN': '比较运行', words: 'difference before after 对比' },
  baseline: { en: 'Set or remove the baseline', 'zh-CN': '设为或取消基线', keys: ['mod+b'] },

  tasks: { en: 'Tasks', 'zh-CN': '任务', keys: ['mod+1'] },
  bin: { en: 'Bin', 'zh-CN': '回收站', words: 'deleted restore trash recycle 已删除 恢复' },
  nodes: { en: 'Nodes', 'zh-CN': '节点', keys: ['mod+2'] },
  history: { en: 'History', 'zh-CN': '历史', keys: ['mod+3'] },
  capacity: { en: 'Find capacity', 'zh-CN': '查找容量', words: 'limit maximum 极限', keys: ['mod+4'] },
  environments: { en: 'Environments', 'zh-CN': '环境', words: 'variables secrets 变量 密钥' },
  'add-worker': { en: 'Add a worker', 'zh-CN': '添加工作节点', words: 'join cluster machine 加入 集群 机器' },
  settings: { en: 'Settings', 'zh-CN': '设置', words: 'preferences limits hosts 限制 主机', keys: ['mod+,'] },
  theme: { en: 'Switch between dark and light theme', 'zh-CN': '切换深色 / 浅色主题' },
  // In the other language, for a user who cannot read this one.
  language: { en: '切换为中文', 'zh-CN': 'Switch to English', words: 'language chinese 语言 英文' },
  palette: { en: 'Command palette…', 'zh-CN': '命令面板…', keys: ['mod+k'] },
  manual: { en: 'Manual', 'zh-CN': '手册', words: 'help guide docs 帮助 指南', keys: ['F1'], isKeyOfMenu: true },
  shortcuts: { en: 'Keyboard shortcuts', 'zh-CN': '键盘快捷键', words: 'help keys 帮助', keys: ['?'] },
  'show-data': { en: 'Data folder', 'zh-CN': '数据文件夹' },
} satisfies Record<string, AppCommand>

export type CommandId = keyof typeof LIST

/**
 * The commands of the app. The desktop menu, the palette, the keys and their list, and the menus of the screens all come
 * from here. A screen says with `useCommands` what a command does while that screen is shown.
 */
export const APP_COMMANDS: Record<CommandId, AppCommand> = LIST

export const COMMAND_IDS = Object.keys(LIST) as CommandId[]
