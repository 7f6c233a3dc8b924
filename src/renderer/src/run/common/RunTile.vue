<script setup lang="ts">
import { computed } from 'vue'
import { figureParts } from '../../../../shared/format.ts'

/** One figure of a row of tiles: its name, its value, and a remark beside it. `span`: the time that it covers. */
const props = defineProps<{ name: string; figure: string; span?: string | undefined; tone?: string | undefined }>()
const parts = computed(() => figureParts(props.figure))
</script>

<template>
  <div class="tile">
    <dt>{{ name }}<small v-if="span">{{ span }}</small></dt>
    <dd class="value" :class="tone">{{ parts.number }}<u v-if="parts.unit">{{ parts.unit }}</u></dd>
    <dd class="sub"><slot /></dd>
  </div>
</template>

<style scoped>
.tile {
  min-width: 0;
  padding: 8px 14px;
  background: var(--surface);
}
dt {
  display: flex;
  gap: 6px;
  font-size: 12px;
  line-height: 16px;
  color: var(--text-2);
  white-space: nowrap;
}
dt small {
  margin-left: auto;
  font-size: 11px;
  color: var(--text-3);
}
dd {
  margin: 0;
}
.value {
  height: 28px;
  font-size: 22px;
  line-height: 28px;
  font-weight: 600;
  letter-spacing: -0.022em;
  white-space: nowrap;
}
.value u {
  margin-left: 4px;
  font-size: 13px;
  font-weight: 500;
  letter-spacing: 0;
  text-decoration: none;
  color: var(--text-2);
}
.sub {
  min-height: 16px;
  font-size: 12px;
  line-height: 16px;
  color: var(--text-3);
}
</style>
