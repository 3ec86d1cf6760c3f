// The ways to end `lisping submit` on a terminal that leave the job running.
import { expect, test } from 'vitest';
import { applicationState, JOB_TIMEOUT_MS, waitForState } from '../support/failures/fixture.ts';
import { CTRL_C, ENTER, withTerminal } from '../support/submit-terminal.ts';

test('answering no leaves the job running', { timeout: JOB_TIMEOUT_MS }, async () => {
  await withTerminal('no', async (fixture, terminal, release) => {
    const application = await terminal.waitFor(/YARN accepted (application_\w+)/);
    terminal.type(CTRL_C);
    await terminal.waitFor(/(Kill application_\w+\? \[Y\/n\])/);
    terminal.type(`n${ENTER}`);
    expect(await terminal.result).toBe(130);
    expect(terminal.text()).toContain(`Interrupted and left ${application} running`);
    release();
    await waitForState(fixture, application, 'FINISHED');
    expect(terminal.text()).toMatch(/repeat\s+the\s+command/);
    expect(await applicationState(fixture, application)).toMatchObject({
      finalStatus: 'SUCCEEDED',
    });
  });
});

test('closing the terminal leaves the job running', { timeout: JOB_TIMEOUT_MS }, async () => {
  await withTerminal('gone', async (fixture, terminal, release) => {
    const application = await terminal.waitFor(/YARN accepted (application_\w+)/);
    terminal.hangUp();
    release();
    await waitForState(fixture, application, 'FINISHED');
    expect(await applicationState(fixture, application)).toMatchObject({
      finalStatus: 'SUCCEEDED',
    });
  });
});
