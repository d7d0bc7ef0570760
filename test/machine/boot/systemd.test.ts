import { renderContainerUnit } from '../../../lib/machine/boot/systemd';
import { FULL, SMALL } from './container-units';

describe('renderContainerUnit', () => {
  it('renders a small unit', async () => {
    await expect(renderContainerUnit(SMALL)).toMatchFileSnapshot('../../golden/systemd/small.service');
  });

  it('renders every option, and quotes arguments that systemd would change', async () => {
    await expect(renderContainerUnit(FULL)).toMatchFileSnapshot('../../golden/systemd/every-option.service');
  });

  it('gives a container its stop timeout before it is killed', () => {
    const unit = renderContainerUnit({ ...SMALL, settings: { ...SMALL.settings, stopTimeoutSeconds: 60 } });
    expect(unit).toContain(' --stop-timeout 60 ');
    expect(Number(/^TimeoutStopSec=(\d+)$/m.exec(unit)?.[1])).toBeGreaterThan(60);
  });

  it('pulls no image by itself', () => {
    expect(renderContainerUnit(SMALL)).toContain(' --pull never ');
  });
});
