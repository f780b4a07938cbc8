package io.dunlin.daemon.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.dunlin.daemon.api.request.RequestCodec;
import io.dunlin.daemon.api.spec.TaskChange;
import io.dunlin.daemon.api.spec.TaskChange.Tasks;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.swarm.Replicas;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.swarm.UpdatePolicy;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which task options are accepted, and the errors for the others. */
class TaskChangeTest {
    private static final JsonMapper JSON = new JsonMapper();

    private static TaskChange change(String tasks) throws JsonProcessingException {
        return RequestCodec.decode(JSON.readTree("{" + tasks.replace('\'', '"') + "}"), TaskChange.class);
    }

    @Test
    void anEmptyRollbackPolicyIsACopyOfTheUpdatePolicy() throws JsonProcessingException {
        Tasks tasks = change("'image':'nginx','atATime':3,'rollbackPolicy':{}").create();
        assertThat(tasks.replicas().hasRollbackPolicy()).isTrue();
        assertThat(tasks.replicas().rollback()).isEqualTo(UpdatePolicy.DEFAULT.parallelism(3));
    }

    @Test
    void aRollbackPolicyAcceptsOnlyItsOwnFields() {
        assertThatThrownBy(() -> change("'rollbackPolicy':{'replicas':1}"))
                .hasMessage("unknown field \"replicas\": expected one of atATime, pause, order, onFailure, monitor,"
                        + " maxFailureRatio");
    }

    @Test
    void absentOptionsStayUnchanged() throws JsonProcessingException {
        Tasks before = change("'image':'nginx','arguments':['-g','x'],'environment':['A=1','B=2=3'],'replicas':3,"
                        + "'constraints':['node.role==worker'],'stopGrace':'1m','pause':'5s','order':'Start-First'")
                .create();
        assertThat(before.spec().command()).containsExactly("nginx", "-g", "x");
        assertThat(before.spec().stopGrace()).isEqualTo(Duration.ofMinutes(1));

        Tasks after = change("'image':'nginx:2','withoutEnvironment':['A'],'onFailure':'rollback'")
                .applyTo(before);
        assertThat(after.spec().command()).containsExactly("nginx:2", "-g", "x");
        assertThat(after.spec().environment()).containsExactly("B=2=3");
        assertThat(after.spec().stopGrace()).isEqualTo(Duration.ofMinutes(1));
        assertThat(after.replicas().count()).isEqualTo(3);
        assertThat(after.replicas().constraints()).containsExactly("node.role==worker");
        assertThat(after.replicas().update())
                .isEqualTo(UpdatePolicy.DEFAULT
                        .delay(Duration.ofSeconds(5))
                        .startFirst(true)
                        .failureAction(UpdatePolicy.FailureAction.ROLLBACK));
        assertThat(change("'arguments':[]").applyTo(after).spec().command()).containsExactly("nginx:2");
    }

    @Test
    void repeatingWhatIsSetChangesNothing() throws JsonProcessingException {
        Tasks before = change(
                        "'image':'a','environment':['A=1','B=2'],'secrets':['x','y'],'options':{'network':['name=back,alias=orders']}")
                .create();
        Tasks after = change("'environment':['A=1'],'secrets':['x'],'options':{'network':['back']}")
                .applyTo(before);
        assertThat(after.spec()).isEqualTo(before.spec());

        Tasks bare = change("'image':'a'").create();
        assertThat(change("'withoutEnvironment':['A']").applyTo(bare).spec()).isEqualTo(bare.spec());
    }

    @ParameterizedTest
    @CsvSource({"1048576, 1048576", "2048k, 2097152", "64M, 67108864", "64mb, 67108864", "1.5 GiB, 1610612736"})
    void parsesMemorySizesWithUnits(String text, long bytes) throws JsonProcessingException {
        assertThat(change("'image':'a','memory':'" + text + "'").create().spec().memory())
                .contains(bytes);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            'replicas':1                              | either an image or a program
            'image':'a','program':['b']               | either an image or a program
            'program':['b'],'mounts':['/a:/b']        | remove the mount /a:/b
            'image':'a','mounts':['a:/b']             | mount "a:/b": expected /on/the/host
            'image':'a','environment':['A']           | variable number 1 has no "="
            'image':'a','environment':['KEY:hunter2'] | variable KEY has no "="
            'image':'a','environment':['KEY hunter2=']| variable KEY has no "="
            'image':'a','environment':{'A':'hunter2'} | for "environment": expected an array
            'image':'a','environment':'A=hunter2'     | for "environment": expected an array
            'image':'a','cpus':'Infinity'             | invalid CPU count "Infinity"
            'image':'a','stopGrace':'9999999999999h'  | grace period must be between
            'image':'a','mounts':['/a:/b','/c:/b/']   | two mounts have the target /b
            'image':'a','mounts':['/a:/b'],'options':{'mount':['dst=/b']} | two mounts have the target /b
            'image':'a','options':{'mount':['type:volume,dst=/d,volume-opt=o=hunter2']} | needs the long form
            'image':'a','options':{'mount':['dst=/d,volume-opt=o=a,hunter2']} | needs double quotes
            'image':'a','withoutOptions':{'network':['bakc']} | cannot remove network bakc
            'image':'a','withoutOptions':{'config':['site']}  | cannot remove config site
            'image':'a','memory':'64X'                | memory size "64X": expected
            'image':'a','cpus':'two'                  | CPU count "two": expected
            'image':'a','restart':'always'            | restart condition "always": expected any, on-failure or none
            'image':'a','order':'newest'              | update order "newest": expected start-first or stop-first
            'image':'a','stopSignal':'STOPP'          | signal STOPP
            'image':'a','replicas':-1                 | must not be negative: -1
            'image':'a','everyNode':true,'replicas':1 | replica count of a global service
            'image':'a','rollbackPolicy':{'pause':'9223372036854775807s'} | the rollback delay of
            'image':'a','options':{'colour':['red']}  | unknown task option "colour": expected one of
            'image':'a','options':{'log-opt':'hunter2'} | for "options": expected an object whose values are arrays
            'image':'a','replica':1                   | unknown field "replica": expected one of
            """)
    void rejectsInvalidOptions(String tasks, String reason) {
        assertThatThrownBy(() -> change(tasks).create())
                .isInstanceOf(BadInput.class)
                .hasMessageContaining(reason)
                .hasMessageNotContaining("hunter2");
    }

    @Test
    void aServiceCannotChangeItsKind() throws JsonProcessingException {
        var program = new Tasks(TaskSpec.program("/usr/bin/api"), Replicas.of(1));
        TaskChange image = change("'image':'nginx'");
        assertThatThrownBy(() -> image.applyTo(program))
                .isInstanceOf(BadInput.class)
                .hasMessageContaining("the service runs a program");
    }
}
