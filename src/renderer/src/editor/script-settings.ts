import type { TaskForm } from './task-form.ts'
import { FROM_OPTIONS } from '../../../shared/task/script.ts'

export type ScriptSettings = Pick<TaskForm, (typeof FROM_OPTIONS)[number]>

/** Copies the settings, so that later changes of the form do not affect them. */
export function settingsOf(form: ScriptSettings): ScriptSettings {
  return JSON.parse(JSON.stringify(Object.fromEntries(FROM_OPTIONS.map((key) => [key, form[key]])))) as ScriptSettings
}

/**
 * Updates the form after the script's options have changed. Settings that the user has changed in the form are kept.
 * @param before the settings from the previous options.
 */
export function updateSettings(form: ScriptSettings, before: ScriptSettings, now: ScriptSettings): void {
  const isSame = (a: unknown, b: unknown): boolean => JSON.stringify(a) === JSON.stringify(b)
  const changed = FROM_OPTIONS.filter((key) => isSame(form[key], before[key]) && !isSame(now[key], before[key]))
  const copy = settingsOf(now)
  Object.assign(form, Object.fromEntries(changed.map((key) => [key, copy[key]])))
}
