import type { PlanElement } from './plan.ts'

/** The samplers of the usual plugins for WebSockets. */

const MESSAGE = /^(?:RequestResponse|SingleWrite)?WebSocketSampler$/
const OPENING = 'OpenWebSocketSampler'
const WAITING = /^(?:SingleReadWebSocket|PingPong)Sampler$/

/** Whether the element becomes a request. Without steps, only the message does, or else the opening. */
export function isSocketRequest(element: PlanElement): boolean {
  if (isExchange(element)) return true
  if (!isSocketAction(element)) return false
  return needsSteps(element) || (isOpening(element) && !around(element).some(isExchange))
}

/** Whether the thread group does more than to send one message over and over. */
export function needsSteps(element: PlanElement): boolean {
  const all = around(element)
  const exchanges = all.filter(isExchange)
  return (
    exchanges.length > 1 ||
    exchanges.some(({ type }) => WAITING.test(type)) ||
    all.some(({ type }) => /^HTTP2?(?:Sampler|Request)/.test(type))
  )
}

/** An optional read has no equivalent, because a step fails without its message. */
function isExchange({ type, properties }: PlanElement): boolean {
  return MESSAGE.test(type) || (WAITING.test(type) && !properties.flag('optional'))
}

export function isSocketAction(element: PlanElement): boolean {
  return isOpening(element) || element.type === 'CloseWebSocketSampler'
}

export function isOpening({ type }: PlanElement): boolean {
  return type === OPENING
}

/** The element that opens the connection for a message. */
export function connectionOf(element: PlanElement): PlanElement {
  const opens = (one: PlanElement): boolean =>
    isOpening(one) || one.type === 'WebSocketSampler' || one.properties.flag('createNewConnection')
  const all = around(element)
  return all.slice(0, all.indexOf(element) + 1).findLast(opens) ?? all.find(opens) ?? element
}

/** All elements of the thread group. */
function around(element: PlanElement): PlanElement[] {
  const { parent } = element
  return parent === null || /ThreadGroup$/.test(element.type) ? [...element.all()] : around(parent)
}
