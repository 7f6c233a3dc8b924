import type { SocketIoSpec } from '../../../../shared/task/socket-io.ts'
import { filled } from '../fields/filled.ts'

/** The Socket.IO fields of a step, as typed. They are kept while Socket.IO is off. */
export interface SocketIoForm {
  isOn: boolean
  namespace: string
  auth: string
  emit: string
  ack?: boolean
  on: string
}

export function socketIoForm(spec: SocketIoSpec | undefined): SocketIoForm {
  return { isOn: spec !== undefined, namespace: '', auth: '', emit: '', on: '', ...spec }
}

export function socketIoInput({ namespace, auth, emit, ack, on }: SocketIoForm): Record<string, unknown> {
  return { ...filled({ namespace, auth, emit, on }), ...(ack === undefined ? {} : { ack }) }
}
