import type { PlanElement } from './plan.ts'

/** The samplers of the usual plugins for WebSockets. */

const MESSAGE = /^(?:RequestResponse|SingleWrite)?WebSocketSampler$/
const OPENING = 'OpenWebSocketSampler'

/** Whether the element sends a message, or opens a connection in a thread group that sends no messages. */
export function isSocketRequest(element: PlanElement): boolean {
  return MESSAGE.test(element.type) || (isOpening(element) && !around(element).some(({ type }) => MESSAGE.test(type)))
}

export function isSocketAction(element: PlanElement): boolean {
  return isOpening(element) || element.type === 'CloseWebSocketSampler'
}

export function isOpening({ type }: PlanElement): boolean {
  return type === OPENING
}

/** The element that opens the connection for a message. */
export function connectionOf(element: PlanElement): PlanElement {
  const isOwn = element.type === 'WebSocketSampler' || element.properties.flag('createNewConnection')
  return isOwn ? element : (around(element).find(isOpening) ?? element)
}

/** All elements of the thread group. */
function around(element: PlanElement): PlanElement[] {
  const { parent } = element
  return parent === null || /ThreadGroup$/.test(element.type) ? [...element.all()] : around(parent)
}
