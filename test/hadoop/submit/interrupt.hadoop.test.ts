// Ctrl-C during `lisping submit` asks whether to kill the job.
import { expect, test } from 'vitest';
import { applicationState, JOB_TIMEOUT_MS } from '../support/failures/fixture.ts';
import { CTRL_C, ENTER, withTerminal } from '../support/submit-terminal.ts';

test('pressing Enter kills the job', { timeout: JOB_TIMEOUT_MS }, async () => {
  await withTerminal('yes', async (fixture, terminal) => {
    const application = await terminal.waitFor(/YARN accepted (application_\w+)/);
    terminal.type(CTRL_C);
    await terminal.waitFor(/(Kill application_\w+\? \[Y\/n\])/);
    terminal.type(ENTER);
    expect(await terminal.result).toBe(130);
    expect(terminal.text()).toContain(`Interrupted and killed ${application}`);
    expect(await applicationState(fixture, application)).toMatchObject({ finalStatus: 'KILLED' });
  });
});
