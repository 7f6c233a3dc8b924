import { computed } from 'vue'
import type { Settings } from '../../../shared/contract/contract.ts'
import { useText } from '../locales/use-text.ts'
import { useNotices } from '../stores/notices.ts'
import { useSettings } from '../stores/settings.ts'

/**
 * The language and theme settings with their options. Each language is listed under its native name, so that its
 * speakers recognise it.
 */
export function useAppearance() {
  const [store, notices] = [useSettings(), useNotices()]
  const { t } = useText()
  const setting = <K extends 'language' | 'theme'>(name: K) =>
    computed({
      get: (): Settings[K] => store.settings[name],
      set: (value) => void store.change({ [name]: value }).catch(notices.showError),
    })
  return {
    language: setting('language'),
    theme: setting('theme'),
    languages: computed(() => [
      { value: 'system' as const, label: t('settings.system') },
      { value: 'en' as const, label: 'English' },
      { value: 'zh-CN' as const, label: '简体中文' },
    ]),
    themes: computed(() => [
      { value: 'system' as const, label: t('settings.system') },
      { value: 'dark' as const, label: t('settings.dark') },
      { value: 'light' as const, label: t('settings.light') },
    ]),
  }
}
