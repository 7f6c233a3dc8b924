import type { values as english } from '../en/values.ts'

export const values: Record<keyof typeof english, string> = {
  'digest.empty': '{name} 需要用于计算哈希的值。',
  'digest.key': '{name} 的第一个参数必须是密钥的名称，例如 env.SECRET。',
  'digest.parentheses': '{name} 中的括号不匹配，或嵌套过深。',
  'digest.example': '例如：{{hmac-sha256 env.SECRET (now s) "." body}}。',
  'digest.bodyPlace': '请求体的签名只能用于 HTTP 请求的 URL 和请求头。',
  'digest.pathPlace': '路径的签名只能用于 HTTP 请求的请求头。',
  'digest.nameValues': '请改为逐个写出各个值。',
  'warning.formWithoutType': '请求体看起来是表单，但请求没有 Content-Type，因此其中的变量也不会被转义。',
  'warning.useForm': '请使用 form（--data-urlencode），或添加请求头 Content-Type: application/x-www-form-urlencoded。',
  'warning.bracesAsText': '{variable} 不是可以在此处使用的值，因此按文本处理。',
}
