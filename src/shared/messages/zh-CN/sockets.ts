import type { sockets as english } from '../en/sockets.ts'

export const sockets: Record<keyof typeof english, string> = {
  'warning.extra-replies':
    '符合 expect 的 WebSocket 消息比等待的多 {n} 条，广播可能被当成了回复，响应时间可能偏短。请发送唯一的值，并在 expect 中匹配它。',
  'socketStep.anyReply': '所有用户的 expect 都相同，此步骤无法区分回复与广播。',
  'socketStep.uniqueValue': '如果服务器会广播，请在消息和 expect 中使用 {variable} 之类的变量。',
  'socketStep.protocol': '步骤须使用 HTTP、WebSocket 或 gRPC。',
  'socketStep.schemes': '请使用 http://、https://、ws://、wss://、grpc:// 或 grpcs://；TCP 请用于没有步骤的任务。',
  'socketStep.only': '{field} 只能用于 WebSocket 步骤。',
  'socketStep.useStep': '请把请求写在 steps 下，并使用 ws:// 或 wss:// 地址。',
  'socketStep.lost': 'WebSocket 在此步骤之前已断开：{reason}',
  'socketStep.closedByStep': 'WebSocket 已被另一个步骤关闭',
  'socketIo.unsupported': '{field} 不能用于 Socket.IO。',
  'socketIo.example': '例如在 socketio 中写 emit: [say, hello]，并加上 ack: true 或 on: said。',
  'socketIo.emitInvalid': 'emit 须为事件名，或由事件名和参数组成的列表。',
  'socketIo.authInvalid': 'auth 须为 JSON 对象。',
  'socketIo.namespaceInvalid': '命名空间须以斜杠开头，且不含逗号和空格。',
  'socketIo.eventVariable': 'on 中的事件名不能包含变量。',
  'socketIo.ackWithoutEmit': 'ack 需要用 emit 发送事件。',
  'socketIo.ackAndEvent': '一个步骤只能等待确认（ack）或事件（on、expect）之一。',
  'socketIo.twoSteps': '请用 checks 检查确认的内容，并在下一个步骤中等待事件。',
  'socketIo.refused': 'Socket.IO 拒绝了连接',
  'socketIo.disconnected': '被 Socket.IO 服务器断开',
  'socketIo.notSocketIo': '不是 Socket.IO 3 或 4 的数据包',
  'socketIo.noPing': 'Socket.IO 服务器不再发送 ping',
}
