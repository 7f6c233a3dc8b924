import type { TryEvent } from '../../../shared/contract/try-event.ts'
import { mapText } from '../../../shared/messages/message.ts'
import { stepWithoutSecrets, type Scrub } from '../request/scrubber.ts'

export function scrubbedEvent(event: TryEvent, scrub: Scrub): TryEvent {
  switch (event.type) {
    case 'stage':
      return event
    case 'request':
      return { ...event, step: { ...stepWithoutSecrets(event.step, scrub), name: scrub(event.step.name) } }
    case 'check':
      return { ...event, name: scrub(event.name) }
    case 'message':
      return { ...event, text: scrub(event.text, true) }
    case 'note':
    case 'error':
      return { ...event, message: mapText(event.message, scrub) }
  }
}
