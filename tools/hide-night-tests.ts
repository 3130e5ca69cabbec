// Takes the skipped night tests out of a run's report, so that a skip in it always means a missing tool.
import type { TestEvent } from 'node:test/reporters';
import { ONLY_AT_NIGHT } from '../test/support/nightly.ts';

export async function* hideNightTests(events: AsyncIterable<TestEvent>): AsyncGenerator<TestEvent> {
  let hidden = 0;
  // The reporter pairs each start with a result, so a start waits here for the next event of the report.
  let starts: TestEvent[] = [];
  for await (const event of events) {
    if (event.type === 'test:start') {
      starts.push(event);
    } else if (event.type === 'test:pass' && event.data.skip === ONLY_AT_NIGHT) {
      starts.pop();
      if (event.data.details.type !== 'suite') hidden += 1;
    } else if (event.type === 'test:pass' || event.type === 'test:fail') {
      yield* [...starts, event];
      starts = [];
    } else if (event.type === 'test:diagnostic') {
      const [, total, count] = /^(tests|skipped) (\d+)$/.exec(event.data.message) ?? [];
      yield total ? { ...event, data: { ...event.data, message: `${total} ${Number(count) - hidden}` } } : event;
    } else {
      yield event;
    }
  }
}
