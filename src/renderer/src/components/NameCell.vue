<script setup lang="ts">
import type { RouteLocationRaw } from 'vue-router'
import type { Contents } from '../../../shared/task/lists/listed-task.ts'
import { taskText } from '../labels/task-text.ts'
import { useText } from '../locales/use-text.ts'

/** The table cell with the name of a task or a run as a link, and a short description of its requests below. */
defineProps<{ name: string; to: RouteLocationRaw; contents: Contents; place?: string | undefined }>()
const { t } = useText()
</script>

<template>
  <td class="name">
    <RouterLink :to="to" @click.stop>
      <b class="truncate">{{ name }}</b>
    </RouterLink>
    <slot />
    <span class="truncate mono dim">{{ place && place !== name ? `${place} · ` : '' }}{{ taskText(contents, t) }}</span>
  </td>
</template>

<style scoped>
.name {
  max-width: 0;
}
a,
b,
span {
  display: block;
}
a {
  color: var(--text);
}
b {
  font-weight: 550;
}
span {
  line-height: 16px;
}
</style>
