<script setup lang="ts">
import DialogBox from '../components/DialogBox.vue'
import { useText } from '../locales/use-text.ts'
import { useOpening } from '../stores/opening.ts'

/** Asks which of the collections in a folder to open. */
const opening = useOpening()
const { t } = useText()

/** The way to the folder is the same for all. */
function shortPath(path: string, folder: string): string {
  const names = path.split(/[\\/]/)
  return names.slice(names.indexOf(folder) + 1).join('/') || path
}

function choose(path: string): void {
  const asked = opening.collections
  opening.collections = null
  void asked?.choose(path)
}
</script>

<template>
  <DialogBox
    v-if="opening.collections"
    open
    :title="t('collections.title', { name: opening.collections.name })"
    :width="560"
    data-testid="collections"
    @update:open="opening.collections = null"
  >
    <ul>
      <li v-for="path in opening.collections.paths" :key="path">
        <button type="button" class="mono" data-testid="collection" @click="choose(path)">
          {{ shortPath(path, opening.collections.name) }}
        </button>
      </li>
    </ul>
  </DialogBox>
</template>

<style scoped>
ul {
  padding: 4px;
  overflow: auto;
  border: 1px solid var(--border);
  border-radius: var(--radius-control);
}
button {
  width: 100%;
  min-height: 30px;
  padding: 4px 8px;
  text-align: left;
  overflow-wrap: anywhere;
}
button:hover {
  background: var(--raised);
}
</style>
