import type { Language } from './messages/message.ts'

/** Where the files in `examples/` expect `stampede demo-server`. */
export const EXAMPLE_SERVER = 'http://127.0.0.1:7411'

export interface Example {
  name: string
  /** In `examples/`: the task or script, then the files that it reads. */
  files: [string, ...string[]]
  title: Record<Language, string>
}

/** What `stampede init --example` and the screens offer. */
export const EXAMPLES: readonly Example[] = [
  {
    name: 'smoke',
    files: ['smoke.yaml'],
    title: { en: 'Smoke test: does it work at all?', 'zh-CN': '冒烟测试：能否跑通' },
  },
  {
    name: 'load',
    files: ['load.yaml'],
    title: { en: 'Load test: ramp to 50 users', 'zh-CN': '负载测试：逐步加到 50 个用户' },
  },
  {
    name: 'stress',
    files: ['stress.yaml'],
    title: { en: 'Stress test: overload until it fails', 'zh-CN': '压力测试：加压直到失败' },
  },
  { name: 'spike', files: ['spike.yaml'], title: { en: 'Spike test: a sudden rush', 'zh-CN': '尖峰测试：突发流量' } },
  {
    name: 'soak',
    files: ['soak.yaml'],
    title: { en: 'Soak test: an hour of usual load', 'zh-CN': '稳定性测试：一小时的日常负载' },
  },
  {
    name: 'login',
    files: ['login.yaml', 'accounts.csv'],
    title: { en: 'Login with accounts from a file', 'zh-CN': '用文件中的账号登录' },
  },
  {
    name: 'oauth-password',
    files: ['oauth-password.yaml', 'accounts.csv'],
    title: { en: 'OAuth with a password and a refresh token', 'zh-CN': 'OAuth：密码和刷新令牌' },
  },
  {
    name: 'oauth-pkce',
    files: ['oauth-pkce.yaml', 'accounts.csv'],
    title: { en: 'OAuth with a login page and PKCE', 'zh-CN': 'OAuth：登录页面和 PKCE' },
  },
  { name: 'form', files: ['form.yaml'], title: { en: 'Form with a CSRF token', 'zh-CN': '带 CSRF 令牌的表单' } },
  { name: 'scenarios', files: ['scenarios.yaml'], title: { en: 'Two scenarios at once', 'zh-CN': '同时运行两个场景' } },
  {
    name: 'together',
    files: ['together.yaml'],
    title: { en: 'Flash sale, and clerks who take the orders', 'zh-CN': '秒杀，以及接手订单的店员' },
  },
  {
    name: 'code',
    files: ['code.yaml'],
    title: { en: 'Code in steps: log in, sign and test', 'zh-CN': '步骤中的代码：登录、签名和测试' },
  },
  {
    name: 'chat',
    files: ['chat.yaml'],
    title: { en: 'Conversations with a language model', 'zh-CN': '与语言模型的多轮对话' },
  },
  { name: 'mcp', files: ['mcp.yaml'], title: { en: 'Clients of an MCP server', 'zh-CN': 'MCP 服务器的客户端' } },
  {
    name: 'chat-message',
    files: ['chat-message.yaml'],
    title: { en: 'A message to a chat after the run', 'zh-CN': '运行结束后向群聊发送消息' },
  },
  { name: 'script', files: ['script.js'], title: { en: 'k6 script with a login', 'zh-CN': '带登录的 k6 脚本' } },
  {
    name: 'script-scenarios',
    files: ['script-scenarios.js'],
    title: { en: 'k6 script with two scenarios', 'zh-CN': '包含两个场景的 k6 脚本' },
  },
]

/** The files of an example, which are bundled with the product. */
export function filesOfExample({ files }: Example): { name: string; text: string }[] {
  const texts = import.meta.glob<string>('../../examples/*.{yaml,js,csv}', {
    query: '?raw',
    import: 'default',
    eager: true,
  })
  return files.map((name) => ({ name, text: texts[`../../examples/${name}`]! }))
}
