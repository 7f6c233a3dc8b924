<script setup lang="ts">
import { computed, useTemplateRef } from 'vue'
import { manualUrl } from '../../../shared/results/manual-links.ts'
import { baseNameOf } from '../../../shared/task/data/uploads.ts'
import ActionMenu from '../components/ActionMenu.vue'
import type { MenuItem } from '../composables/menu-item.ts'
import AppIcon from '../components/AppIcon.vue'
import ChoiceSelect from '../components/ChoiceSelect.vue'
import { useAppearance } from '../composables/use-appearance.ts'
import { runCommand, useCommandItem } from '../composables/use-commands.ts'
import { useExamples } from '../composables/use-examples.ts'
import { useText } from '../locales/use-text.ts'
import { useProjectActions } from '../project/use-project.ts'
import { useSettings } from '../stores/settings.ts'
import { useTasks } from '../stores/tasks.ts'
import BinLink from './BinLink.vue'
import FirstUrl from './FirstUrl.vue'

/** The screen for the first start, with three ways to a first test. */
const [tasks, settings, project, examples] = [useTasks(), useSettings(), useProjectActions(), useExamples()]
const [{ t }, command] = [useText(), useCommandItem()]
const { language, languages, theme, themes } = useAppearance()
/** The language in use. `system` is not offered. */
const shownLanguage = computed({ get: () => settings.language, set: (chosen) => (language.value = chosen) })
const form = useTemplateRef<{ askForUrl: () => void }>('form')
const choices = computed(
  () =>
    [
      { id: 'record', icon: 'record', label: command('record').label, run: () => runCommand('record') },
      { id: 'import', icon: 'import', label: command('import').label, run: () => runCommand('import') },
      { id: 'one-url', icon: 'link', label: t('first.oneUrl'), run: () => form.value?.askForUrl() },
    ] as const,
)

function openGuide(): void {
  const page = settings.language === 'zh-CN' ? 'guide/first-test.zh-CN' : 'guide/app'
  window.open(manualUrl({ page, anchor: '' }), '_blank', 'noopener')
}
const more = (): MenuItem[] => [
  ...(['new-task', 'new-from-clipboard', 'open-folder'] as const).map(command).filter(({ disabled }) => !disabled),
  { label: t('first.guide'), run: openGuide },
]
</script>

<template>
  <div class="first">
    <section :aria-label="t('first.title')">
      <header>
        <h1>{{ t('first.title') }}</h1>
        <ChoiceSelect v-model="shownLanguage" :options="languages.slice(1)" :label="t('settings.language')" />
        <ChoiceSelect v-model="theme" :options="themes" :label="t('settings.theme')" />
      </header>
      <div class="choices">
        <button v-for="{ id, icon, label, run } in choices" :key="id" type="button" :data-testid="id" @click="run">
          <AppIcon :name="icon" :size="26" />
          <b>{{ label }}</b>
          <span>{{ t(`first.about.${id}`) }}</span>
        </button>
      </div>
      <FirstUrl ref="form" />
      <footer>
        <ActionMenu opener="button" :label="t('first.examples')" :items="() => examples" />
        <ActionMenu opener="button" :label="t('first.more')" :items="more" />
      </footer>
      <BinLink />
    </section>
    <section v-if="tasks.project.recent" :aria-label="t('folder.recent')" data-testid="recent-folders">
      <h2>{{ t('folder.recent') }}</h2>
      <ul>
        <li v-for="path in tasks.project.recent" :key="path">
          <button type="button" class="link truncate" :title="path" @click="project.openRecent(path)">
            {{ baseNameOf(path) || path }} <span class="dim">{{ path }}</span>
          </button>
        </li>
      </ul>
    </section>
  </div>
</template>

<style scoped>
.first {
  display: flex;
  flex: 1;
  flex-direction: column;
  gap: 16px;
  align-items: center;
  justify-content: safe center;
  padding: 24px 0 6vh;
}
section {
  width: min(780px, 100%);
  padding: 22px 24px 18px;
  border: 1px solid var(--border);
  border-radius: 12px;
  background: var(--surface);
  box-shadow: var(--shadow);
}
header,
footer {
  display: flex;
  align-items: center;
  gap: 8px;
}
h1 {
  flex: 1;
  font-size: 18px;
  line-height: 26px;
}
.choices {
  display: grid;
  grid-template-columns: repeat(3, minmax(0, 1fr));
  gap: 12px;
  margin: 18px 0 22px;
}
.choices button {
  display: flex;
  flex-direction: column;
  gap: 4px;
  padding: 18px 16px 16px;
  border: 1px solid var(--border-2);
  border-radius: 10px;
  text-align: left;
}
.choices button:hover {
  border-color: var(--accent);
  background: var(--raised);
}
.choices svg {
  margin-bottom: 8px;
  color: var(--accent);
  stroke-width: 1.1;
}
.choices b {
  font-size: 15px;
  line-height: 22px;
  font-weight: 600;
}
.choices span {
  color: var(--text-2);
}
footer {
  margin-top: 18px;
  padding-top: 16px;
  border-top: 1px solid var(--border);
}
h2 {
  margin-bottom: 6px;
  font-size: 14px;
}
ul {
  columns: 2;
}
li button {
  max-width: 100%;
  min-height: 26px;
  text-align: left;
}
</style>
