import type { Language } from '../../shared/messages/message.ts'
import { app, nativeTheme } from 'electron'
import type { Api, Settings } from '../../shared/contract/contract.ts'

/** The language of menus and dialogs: from the settings, otherwise that of the system. */
export function menuLanguage({ language }: Settings): Language {
  const wanted = language === 'system' ? app.getLocale() : language
  return /^zh/i.test(wanted) ? 'zh-CN' : 'en'
}

/** Applies the theme to menus, dialogs and `prefers-color-scheme`. */
export function applyTheme({ theme }: Settings): void {
  nativeTheme.themeSource = theme
}

/** Calls `apply` with the current settings, and again whenever the returned api changes them. */
export async function followSettings(api: Api, apply: (settings: Settings) => void): Promise<Api> {
  apply(await api['settings.get']({}))
  return {
    ...api,
    'settings.set': async (wanted) => {
      const settings = await api['settings.set'](wanted)
      apply(settings)
      return settings
    },
  }
}
