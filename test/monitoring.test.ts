// The shipped alert rules and dashboard, against the metrics and the runbook. A real Prometheus checks them at night.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';

import { METRICS } from '../src/services/monitoring/metrics.ts';
import { alerts, MONITORING, panelQueries } from './support/monitoring-files.ts';

test('alerts and panels ask only for metrics that nodes have', () => {
  const known = METRICS.flatMap(({ metrics }) => metrics.map(([name]) => name));
  const asked = [...alerts.map(({ expr }) => expr), ...panelQueries].join(' ').match(/bluemarble_\w+/g) ?? [];
  assert.ok(asked.length > alerts.length);
  for (const name of asked) assert.ok(known.includes(name.replace(/_bucket$/, '')), name);
});

test('the runbook lists each alert with the entry that the alert names', () => {
  const runbook = readFileSync(join(MONITORING, '../../docs/operate/runbook.md'), 'utf8');
  for (const { alert, annotations } of alerts) {
    const entry = annotations.runbook.replace('docs/operate/runbook.md', '');
    assert.match(runbook, new RegExp(`^\\|.*\\b${alert}\\b.*\\(${entry}\\)`, 'm'));
  }
});
