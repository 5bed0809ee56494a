// What Firefox and WebKit need to start under WebDriver: programs, capabilities and environment.

import { findProgram } from "../../../support/not-run.mjs";

/** Turns off what Firefox fetches and reports in the background. */
const FIREFOX_OFFLINE = {
  "app.normandy.enabled": false,
  "app.update.disabledForTesting": true,
  "browser.newtabpage.enabled": false,
  "browser.region.network.url": "",
  "browser.region.update.enabled": false,
  "browser.safebrowsing.blockedURIs.enabled": false,
  "browser.safebrowsing.downloads.enabled": false,
  "browser.safebrowsing.malware.enabled": false,
  "browser.safebrowsing.phishing.enabled": false,
  "browser.safebrowsing.update.enabled": false,
  "browser.search.update": false,
  "browser.topsites.contile.enabled": false,
  "datareporting.healthreport.uploadEnabled": false,
  "datareporting.policy.dataSubmissionEnabled": false,
  "datareporting.usage.uploadEnabled": false,
  "dom.push.connection.enabled": false,
  "extensions.blocklist.enabled": false,
  "extensions.getAddons.cache.enabled": false,
  "extensions.systemAddon.update.enabled": false,
  "extensions.update.enabled": false,
  "media.gmp-manager.updateEnabled": false,
  "network.captive-portal-service.enabled": false,
  "network.connectivity-service.enabled": false,
  "network.dns.disablePrefetch": true,
  // Without these two, a request that the proxy refuses is tried again without the proxy.
  "network.proxy.allow_bypass": false,
  "network.proxy.failover_direct": false,
  // 5 turns DNS over HTTPS off.
  "network.trr.mode": 5,
  "services.settings.server": "data:,#remote-settings-dummy/v1",
  "toolkit.telemetry.enabled": false,
  "toolkit.telemetry.unified": false,
};

/** `proxy`: the host and port to which the browser must send every request beyond loopback. */
export const ENGINES = [
  {
    name: "Firefox",
    programs: ["firefox-esr", "geckodriver", "Xvfb"],
    driver: "geckodriver",
    // A released Firefox ignores `services.settings.server` without this variable.
    env: () => ({ MOZ_REMOTE_SETTINGS_DEVTOOLS: "1" }),
    capabilities: (proxy) => ({
      proxy: { proxyType: "manual", httpProxy: proxy, sslProxy: proxy },
      "moz:firefoxOptions": { binary: findProgram("firefox-esr"), prefs: FIREFOX_OFFLINE },
    }),
  },
  {
    // The driver starts the MiniBrowser of its package, which has no background services.
    name: "WebKit",
    programs: ["WebKitWebDriver", "Xvfb"],
    driver: "WebKitWebDriver",
    env: (proxy) => ({
      // Xvfb has no graphics card.
      WEBKIT_DISABLE_COMPOSITING_MODE: "1",
      // With `noProxy` in the capability `proxy`, WebKitGTK 2.50 crashes at about one start in ten.
      http_proxy: `http://${proxy}`,
      https_proxy: `http://${proxy}`,
      no_proxy: "localhost,127.0.0.1",
    }),
    capabilities: () => ({}),
  },
];
