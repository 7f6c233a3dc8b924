<script setup lang="ts">
import type { FigureTable } from '../../../shared/results/views/level-figures.ts'

/** The figures of a sweep or of a language model, with a column for each load. Its heading opens its run. */
defineProps<{ table: FigureTable }>()
</script>

<template>
  <div class="scroll" tabindex="0" role="group" :aria-label="table.title">
    <table class="table" data-testid="capacity-figures">
      <thead>
        <tr>
          <th scope="col">{{ table.heads[0] }}</th>
          <th v-for="(id, i) in table.runIds" :key="i" scope="col">
            <RouterLink :to="{ name: 'run', params: { id } }">{{ table.heads[i + 1] }}</RouterLink>
          </th>
        </tr>
      </thead>
      <tbody>
        <tr v-for="(cells, row) in table.rows" :key="row">
          <td v-for="({ text, mark }, i) in cells" :key="i">
            <span v-if="mark" :class="mark.tone">{{ mark.sign }}</span> {{ text }}
          </td>
        </tr>
      </tbody>
    </table>
  </div>
  <p v-for="(note, i) in table.notes" :key="i">{{ note }}</p>
</template>

<style scoped>
.scroll {
  margin-block: 6px;
  overflow-x: auto;
}
.table :is(th, td) {
  padding-right: 16px;
  white-space: nowrap;
}
p {
  padding: 0 14px 6px;
  font-size: 12px;
  color: var(--text-3);
  overflow-wrap: anywhere;
}
</style>
