//! The `kubectl` commands of the Kubernetes mode, in a namespace of this run.

use std::os::unix::process::CommandExt as _;
use std::process::Stdio;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use serde_json::Value;

use super::policies::CUT_LABEL;
use crate::environment::command::run;

/// The images of a new cluster may have to be pulled first.
const ROLLOUT_TIMEOUT: &str = "--timeout=300s";

/// An API server that does not answer must not keep the program from ending.
const REQUEST_TIMEOUT: &str = "--request-timeout=20s";

/// In the order of a restart.
const WORKLOADS: [&str; 3] = [
    "statefulset/membership",
    "statefulset/replica",
    "deployment/gateway",
];

/// A namespace of the cluster that `kubectl` is configured for.
#[derive(Clone, Debug)]
pub(super) struct Cluster {
    pub(super) namespace: String,
}

impl Cluster {
    /// Chooses the name of the namespace, which does not exist yet.
    pub(super) async fn find() -> Result<Self> {
        let answer = run("kubectl", &["get", "--raw", "/readyz", REQUEST_TIMEOUT], "").await;
        answer
            .context("no Kubernetes cluster answers: MODE=k8s needs one that kubectl can reach")?;
        // Runs from several machines may share a cluster. `mode.sh` knows the prefix.
        let namespace = format!("chatterbox-chaos-{:012x}", fastrand::u64(..) >> 16);
        Ok(Self { namespace })
    }

    pub(super) async fn kubectl(&self, args: &[&str], input: &str) -> Result<String> {
        let mut words = vec!["--namespace", self.namespace.as_str()];
        words.extend(args);
        run("kubectl", &words, input).await
    }

    /// Creates the objects and waits until all pods are ready.
    pub(super) async fn up(&self, objects: &str) -> Result<()> {
        // With --namespace, kubectl refuses an object that names another one.
        self.kubectl(&["create", "--save-config", "--filename=-"], objects)
            .await?;
        for workload in WORKLOADS {
            self.wait_rolled_out(workload).await?;
        }
        Ok(())
    }

    /// Lets Kubernetes replace all pods, as in an upgrade.
    pub(super) async fn roll(&self) -> Result<()> {
        for workload in WORKLOADS {
            self.kubectl(&["rollout", "restart", workload], "").await?;
            self.wait_rolled_out(workload).await?;
        }
        Ok(())
    }

    async fn wait_rolled_out(&self, workload: &str) -> Result<()> {
        let words = ["rollout", "status", workload, ROLLOUT_TIMEOUT];
        if let Err(error) = self.kubectl(&words, "").await {
            let pods = self.kubectl(&["get", "pods", "--output=wide"], "").await;
            let pods = pods.unwrap_or_default();
            return Err(error.context(format!(
                "{workload} is not ready; if the machines cannot pull the image, name another \
                 one with CHATTERBOX_IMAGE\n{pods}"
            )));
        }
        Ok(())
    }

    /// Evicts a pod as a drain would. Returns false if a disruption budget forbids it.
    pub(super) async fn evict(&self, pod: &str) -> Result<bool> {
        let path = format!("/api/v1/namespaces/{}/pods/{pod}/eviction", self.namespace);
        let eviction = serde_json::json!({
            "apiVersion": "policy/v1",
            "kind": "Eviction",
            "metadata": {"name": pod, "namespace": self.namespace},
        });
        let words = ["create", "--raw", &path, "--filename=-"];
        match self.kubectl(&words, &eviction.to_string()).await {
            Ok(_) => Ok(true),
            Err(error) if error.to_string().contains("TooManyRequests") => Ok(false),
            Err(error) => Err(error),
        }
    }

    /// The network policies of the manifests, without the fields that the cluster added.
    pub(super) async fn policies(&self) -> Result<Vec<Value>> {
        let text = self
            .kubectl(&["get", "networkpolicies", "--output=json"], "")
            .await?;
        let list: Value = serde_json::from_str(&text)?;
        let mut policies = list["items"].as_array().cloned().unwrap_or_default();
        for policy in &mut policies {
            let (name, namespace) = (&policy["metadata"]["name"], &self.namespace);
            policy["metadata"] = serde_json::json!({"name": name, "namespace": namespace});
            if let Some(fields) = policy.as_object_mut() {
                fields.remove("status");
            }
        }
        Ok(policies)
    }

    /// Applies these policies, then deletes the policies of earlier cuts that are not among them.
    pub(super) async fn set_policies(&self, policies: &[Value]) -> Result<()> {
        let list = serde_json::json!({"apiVersion": "v1", "kind": "List", "items": policies});
        self.kubectl(&["apply", "--filename=-"], &list.to_string())
            .await?;
        let label = format!("--selector={CUT_LABEL}=true");
        let there = ["get", "networkpolicies", &label, "--output=name"];
        let there = self.kubectl(&there, "").await?;
        let wanted = |object: &str| {
            let name = object.rsplit('/').next().unwrap_or(object);
            policies
                .iter()
                .any(|policy| policy["metadata"]["name"] == name)
        };
        let old: Vec<&str> = there.lines().filter(|object| !wanted(object)).collect();
        if old.is_empty() {
            return Ok(());
        }
        let mut words = vec!["delete"];
        words.extend(old);
        self.kubectl(&words, "").await.map(drop)
    }

    /// The last log lines of a pod, or all (`-1`). Blocks.
    pub(super) fn logs(&self, pod: &str, lines: &str) -> Result<String> {
        let output = std::process::Command::new("kubectl")
            .args(["--namespace", &self.namespace, "logs", pod, REQUEST_TIMEOUT])
            .arg(format!("--tail={lines}"))
            .stdin(Stdio::null())
            .output()
            .context("run kubectl")?;
        let errors = String::from_utf8_lossy(&output.stderr);
        ensure!(
            output.status.success(),
            "kubectl logs {pod}: {}",
            errors.trim()
        );
        Ok(String::from_utf8_lossy(&output.stdout).into_owned())
    }

    /// Deletes the namespace, disks included, without waiting, because it runs in a `drop`.
    pub(super) fn remove(&self) {
        let removed = std::process::Command::new("kubectl")
            .args(["delete", "namespace", &self.namespace, "--wait=false"])
            .args(["--ignore-not-found", REQUEST_TIMEOUT])
            // A second Ctrl+C must not end it.
            .process_group(0)
            .stdin(Stdio::null())
            .stdout(Stdio::null())
            .status();
        if !removed.is_ok_and(|status| status.success()) {
            eprintln!(
                "namespace {} was not deleted; run: kubectl delete namespace {0}",
                self.namespace
            );
        }
    }

    /// Deletes a pod and its claim, and returns when the StatefulSet has created a new claim.
    pub(super) async fn delete_with_claim(&self, pod: &str, within: Duration) -> Result<()> {
        let claim = format!("persistentvolumeclaim/data-{pod}");
        let uid = ["--output=jsonpath={.metadata.uid}", "--ignore-not-found"];
        let get = ["get", claim.as_str(), uid[0], uid[1]];
        let old = self.kubectl(&get, "").await?;
        // Kubernetes deletes the claim once no pod uses it.
        self.kubectl(
            &["delete", &claim, "--wait=false", "--ignore-not-found"],
            "",
        )
        .await?;
        let deadline = tokio::time::Instant::now() + within;
        loop {
            // The StatefulSet may recreate the pod before the old claim is gone. Such a pod never
            // starts and has to be deleted as well.
            let pod_words = [
                "delete",
                "pod",
                pod,
                "--grace-period=1",
                "--ignore-not-found",
            ];
            self.kubectl(&pod_words, "").await?;
            for _ in 0..20 {
                let now = self.kubectl(&get, "").await?;
                if !now.is_empty() && now != old {
                    return Ok(());
                }
                tokio::time::sleep(Duration::from_millis(200)).await;
            }
            ensure!(
                tokio::time::Instant::now() < deadline,
                "{claim} was not recreated within {within:?}"
            );
        }
    }
}
