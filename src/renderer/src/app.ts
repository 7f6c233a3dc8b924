import { createPinia } from 'pinia'
import { createApp, watchEffect, type App as VueApp } from 'vue'
import type { Router } from 'vue-router'
import { detectClusterChange } from './stores/cluster.ts'
import { leaveKeysToInputMethod } from './composables/use-keys.ts'
import App from './shell/App.vue'
import { BRIDGE, type ScreenBridge } from './stores/bridge.ts'
import { createTexts } from './locales/use-text.ts'
import { createConsoleRouter } from './router.ts'
import { useSettings } from './stores/settings.ts'

/** Creates the Vue app, which sends its commands through `bridge`. Used by the desktop app, the browser and tests. */
export function createConsole(bridge: ScreenBridge): { app: VueApp; router: Router } {
  const app = createApp(App)
  const router = createConsoleRouter()
  const texts = createTexts('en')
  leaveKeysToInputMethod()
  app.provide(BRIDGE, bridge)
  app.use(createPinia())
  app.use(texts)
  app.use(router)
  app.runWithContext(() => followSettings((language) => (texts.global.locale.value = language)))
  bridge.on(
    'cluster:changed',
    detectClusterChange(() => location.reload()),
  )
  return { app, router }
}

/** Applies the user's theme and language, or else the system's, to the document whenever they change. */
function followSettings(setLocale: (language: 'en' | 'zh-CN') => void): void {
  const settings = useSettings()
  const dark = matchMedia('(prefers-color-scheme: dark)')
  settings.systemDark = dark.matches
  dark.addEventListener('change', () => (settings.systemDark = dark.matches))
  settings.systemLanguage = navigator.language
  watchEffect(() => (document.documentElement.dataset.theme = settings.theme))
  watchEffect(() => {
    document.documentElement.lang = settings.language
    setLocale(settings.language)
  })
}
