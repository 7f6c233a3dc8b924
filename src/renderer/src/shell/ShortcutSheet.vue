<script setup lang="ts">
import { computed } from 'vue'
import { APP_COMMANDS, COMMAND_IDS } from '../../../shared/app-commands.ts'
import { commandKeys } from '../composables/use-commands.ts'
import { useText } from '../locales/use-text.ts'
import DialogBox from '../components/DialogBox.vue'
import { TREE_SHORTCUTS } from '../editor/tree/tree-commands.ts'

const open = defineModel<boolean>('open', { required: true })
const { t, language } = useText()
const rows = computed(() =>
  COMMAND_IDS.map((id) => [commandKeys(id), APP_COMMANDS[id][language.value].replace('…', '')]).filter(
    ([keys]) => keys !== '',
  ),
)
const chartRows = computed(() => [
  ['← →', t('keys.cursor')],
  ['Enter', t('keys.mark')],
  ['Esc', t('keys.zoom')],
])
const groups = computed(() => [
  { title: t('tree.keys.general'), rows: [...rows.value, ...chartRows.value] },
  { title: t('tree.title'), rows: TREE_SHORTCUTS.map(([key, label]) => [key, t(label)]) },
])
</script>

<template>
  <DialogBox v-model:open="open" :title="t('shell.shortcuts')" :width="860">
    <div class="groups">
      <section v-for="group in groups" :key="group.title">
        <h3>{{ group.title }}</h3>
        <dl>
          <template v-for="[key, does] in group.rows" :key="key">
            <dt>
              <kbd>{{ key }}</kbd>
            </dt>
            <dd>{{ does }}</dd>
          </template>
        </dl>
      </section>
    </div>
    <p>{{ t('keys.note') }}</p>
  </DialogBox>
</template>

<style scoped>
.groups {
  display: grid;
  grid-template-columns: repeat(auto-fit, minmax(320px, 1fr));
  gap: 16px 24px;
}
h3 {
  margin-bottom: 8px;
  font-size: 13px;
}
dl {
  display: grid;
  grid-template-columns: 128px 1fr;
  gap: 7px 12px;
  margin: 0;
}
dd {
  margin: 0;
  color: var(--text-2);
}
kbd {
  padding: 1px 6px;
  border: 1px solid var(--border-2);
  border-radius: 4px;
  background: var(--raised);
  font: 500 11px/16px var(--font);
  white-space: nowrap;
}
p {
  font-size: 12px;
  color: var(--text-3);
}
</style>
