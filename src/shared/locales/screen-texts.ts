import { english } from '../messages/en/all.ts'
import { write, type Catalog, type Language, type MessageData, type Text } from '../messages/message.ts'
import { clusterWording } from '../messages/screens/cluster.ts'
import { importWording } from '../messages/screens/imports.ts'
import { runWording } from '../messages/screens/runs.ts'
import { taskWording } from '../messages/screens/tasks.ts'
import type { Wording } from '../messages/screens/wording.ts'
import { chinese } from '../messages/zh-CN/all.ts'

/** Screens name a field or a button where the command line, stored results and reports name a flag. */
export const screenWording: Wording = { ...clusterWording, ...importWording, ...runWording, ...taskWording }

function reworded(texts: Catalog, language: Language): Catalog {
  return { ...texts, ...Object.fromEntries(Object.entries(screenWording).map(([key, one]) => [key, one[language]])) }
}

/** All messages as the screens show them. */
export const screenTexts: Record<Language, Catalog> = {
  en: reworded(english, 'en'),
  'zh-CN': reworded(chinese, 'zh-CN'),
}

/** For dialogs and notifications of the desktop app, whose process also writes reports. A window calls `translate`. */
export function onScreen(language: Language, text: Text | MessageData): string {
  return typeof text === 'string' ? text : write(screenTexts[language], text, 'text' in text ? text.text : undefined)
}
