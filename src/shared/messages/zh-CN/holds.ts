import type { holds as english } from '../en/holds.ts'

export const holds: Record<keyof typeof english, string> = {
  'hold.lost': '连接丢失：{reason}',
  'hold.silent': '{time} 内没有消息',
  'hold.redirected': '得到状态 {status} 而不是流，流不跟随重定向',
  'hold.invalid': '{value}不是时长、end 或 background。',
  'hold.example': '请写时长（如 30s 或 20s-40s）、end（直到负载结束）或 background（在后续步骤期间）。',
  'hold.noStream': '只有流或 WebSocket 可以保持。',
  'hold.addStream': '使用 HTTP 时，请添加 stream: sse 或 stream: chunks。',
  'hold.silenceAlone': 'maxSilence 只能与 hold 一起使用。',
  'hold.addHold': '请添加 hold: end、hold: background 或时长（如 hold: 30s）。',
  'hold.expectsEnd': '保持的流不能结束。',
  'hold.noneUnheld': '使用 gRPC 时，expect: none 只能与 hold 一起使用。',
  'hold.unary': '{method} 只返回一条消息，因此 {field} 不适用。',
  'hold.noDuration': '负载没有持续时间，hold: end 永远不会结束。',
  'hold.addDuration': '请为负载设置持续时间，或保持一段时间（如 30s）。',
  'hold.once': '带有 once: {once} 的步骤不能使用 hold: {hold}。',
  'hold.inLogin': '要在所有迭代期间保持连接，请写 hold: background。',
  'hold.nothingFollows': '此步骤之后没有内容，连接会立即关闭。',
  'hold.useTime': '请写 hold: end 或时长（如 hold: 30s）。',
  'hold.nothingToRead': '此步骤在第一条消息之前就结束，因此 {expression} 没有可读取的内容。',
  'hold.expectMessage': '请添加 expect: {expect}。',
}
